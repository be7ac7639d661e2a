package simulator

import (
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
)

// steal hands a process's leader lease to the next replica, as a manual edit of the Lease would.
// The old leader notices when it next renews, and keeps working until its renew deadline passes.
// The errors become step outcomes, which are hashed, so their text must not change.
func (w *SimulatedCluster) steal(process string) error {
	c, election := w.electionOf(process)
	if election == nil {
		return fmt.Errorf("%s elects no leader", process)
	}
	ref := election.Ref
	held, err := w.API.Get(ref)
	if err != nil {
		return err
	}
	if election.Holder != process {
		spec, _ := held.Content()["spec"].(map[string]any)
		return fmt.Errorf("%s does not lead: %v holds %s", process, spec["holderIdentity"], ref)
	}
	heirs := w.Scenario.Replicas()[c.Lease]
	heir := heirs[(slices.Index(heirs, process)+1)%len(heirs)]
	if heir == process {
		return fmt.Errorf("%s has no other replica", process)
	}
	now := w.Engine.Wall().UTC().Format(metav1.RFC3339Micro)
	merge := fmt.Sprintf(`{"spec":{"holderIdentity":%q,"acquireTime":%q,"renewTime":%q}}`, heir, now, now)
	_, err = w.API.Patch(ref, types.MergePatchType, []byte(merge), "")
	return err
}

// electionOf returns the controller that runs as a process, and the current state of its leader
// election. The election is nil if it has none.
func (w *SimulatedCluster) electionOf(process string) (scenario.Controller, *state.Election) {
	for _, c := range w.Scenario.Controllers {
		if c.Name == process && c.Lease != "" {
			return c, state.ElectionAfter(w.Engine.Trace(), c.Lease, w.Scenario.Replicas()[c.Lease])
		}
	}
	return scenario.Controller{}, nil
}

// lostLease reports whether a process that runs its own leader election has lost the Lease.
func (w *SimulatedCluster) lostLease(process string, now time.Duration) bool {
	c, election := w.electionOf(process)
	return c.ElectsItself() && election.Lost(process, now)
}

// excusePanics turns the panic of a process that has lost its Lease into an exit. Some programs panic
// on purpose there, to stop at once.
func (w *SimulatedCluster) excusePanics(now time.Duration, arrivals []protocol.Arrival) []protocol.Arrival {
	for i := range arrivals {
		if a := &arrivals[i]; a.Kind == protocol.Panic && w.lostLease(a.Process, now) {
			a.Kind = protocol.Exit
		}
	}
	return arrivals
}
