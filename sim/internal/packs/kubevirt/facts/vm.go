package facts

import (
	"errors"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// A VM holds the VirtualMachine fields that the fake components read.
type VM struct{ fakekit.Meta }

// ReadVM extracts a VM from a revision.
func ReadVM(r engine.Revision) *VM { return &VM{fakekit.MetaOf(r)} }

// RunStrategy returns a VM's run strategy, from spec.runStrategy or the older spec.running. It
// fails if both are set.
func RunStrategy(vm map[string]any) (string, error) {
	strategy := fakekit.String(vm, "spec", "runStrategy")
	running, old := fakekit.Field(vm, "spec", "running").(bool)
	switch {
	case old && strategy != "":
		return "", errors.New("running and runStrategy are mutually exclusive")
	case old && running:
		return RunAlways, nil
	case old:
		return RunHalted, nil
	}
	return strategy, nil
}

// A StateChange is one entry of status.stateChangeRequests.
type StateChange struct {
	Action string // ActionStart or ActionStop
	UID    string // UID of the VMI to stop
}

// StateChanges returns a VM's pending requests in the order they will be handled.
func StateChanges(vm map[string]any) []StateChange {
	var all []StateChange
	for _, r := range fakekit.Items(vm, "status", "stateChangeRequests") {
		all = append(all, StateChange{Action: fakekit.String(r, "action"), UID: fakekit.String(r, "uid")})
	}
	return all
}

// A Revision holds the fields of a ControllerRevision, which stores a VM's spec as it was when the
// VM started.
type Revision struct {
	fakekit.Meta
	OwnerUID string
	Number   int64
	Spec     map[string]any // the VM's spec
}

// ReadRevision extracts a Revision from a ControllerRevision.
func ReadRevision(r engine.Revision) *Revision {
	c := r.Content()
	number, _ := fakekit.Int(c, "revision")
	return &Revision{Meta: fakekit.MetaOf(r), OwnerUID: fakekit.OwnerOf(c).UID, Number: number, Spec: fakekit.Map(c, "data", "spec")}
}
