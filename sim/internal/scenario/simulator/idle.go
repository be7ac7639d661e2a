package simulator

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
)

// idlePrograms explains a failed run in which a program of a source tree has never begun its work. The failed check only
// shows the effect, such as an object that does not exist.
func (w *SimulatedCluster) idlePrograms(results []check.Result) (remarks []string) {
	failed := slices.DeleteFunc(slices.Clone(results), func(r check.Result) bool { return r.OK })
	namesTheReason := func(r check.Result) bool {
		return slices.Contains([]string{check.NoExit, check.NoPanic, check.Unserved}, r.Name)
	}
	if len(failed) == 0 || slices.ContainsFunc(failed, namesTheReason) {
		return nil
	}
	for _, c := range w.Scenario.Controllers {
		if c.Type != scenario.TypeTree {
			continue
		}
		if why := w.whyIdle(c.Name); why != "" {
			remarks = append(remarks, why)
		}
	}
	return remarks
}

// whyIdle returns "" if a process has begun its work, or is a replica that waits for its turn.
func (w *SimulatedCluster) whyIdle(process string) string {
	trace := w.Engine.Trace()
	var leaseRequest *engine.Step
	hasListed := false
	for i := range trace.Steps {
		s := &trace.Steps[i]
		if s.Point.Process != process {
			continue
		}
		switch {
		case len(s.Changes) > 0 && s.Point.Kind != "Event" && s.Point.Kind != state.LeaseKind:
			return ""
		case s.Point.Verb == "list" || s.Point.Verb == "watch":
			hasListed = hasListed || s.Class() == engine.ClassOK
		case s.Point.Kind == state.LeaseKind && s.Status() != 0 && !isHeartbeat(s.Point.Object):
			leaseRequest = s
		}
	}
	if leaseRequest != nil && !w.isLeaseUsed(leaseRequest.Point.Object) {
		return fmt.Sprintf("%s never got the Lease %s, so it did no work: %s", process, leaseRequest.Point.Object, w.whyNoLease(leaseRequest))
	}
	isStandby := leaseRequest != nil && !wroteLease(trace, process, leaseRequest.Point.Object)
	if hasListed || isStandby {
		return ""
	}
	return process + " never began to list or watch objects, and wrote none" + lastLogLine(trace, process)
}

// isHeartbeat reports whether a Lease is that of a node, which elects no leader.
func isHeartbeat(key string) bool { return strings.HasPrefix(key, corev1.NamespaceNodeLease+"/") }

// isLeaseUsed reports whether any controller has written a Lease.
func (w *SimulatedCluster) isLeaseUsed(key string) bool {
	return slices.ContainsFunc(w.Scenario.Controllers, func(c scenario.Controller) bool { return wroteLease(w.Engine.Trace(), c.Name, key) })
}

func wroteLease(t *engine.Trace, process, key string) bool {
	return slices.ContainsFunc(t.Steps, func(s engine.Step) bool {
		return s.Point.Process == process && s.Point.Kind == state.LeaseKind && s.Point.Object == key && len(s.Changes) > 0
	})
}

func (w *SimulatedCluster) whyNoLease(last *engine.Step) string {
	ref := engine.ParseKey(state.LeaseKind, last.Point.Object)
	if w.Object("Namespace", ref.Namespace) == nil {
		return "the namespace " + ref.Namespace + " does not exist; add it under given.objects"
	}
	if lease, err := w.state.Get(ref); err == nil && last.Class() == engine.ClassOK {
		holder, _ := state.Record(lease)
		return fmt.Sprintf("%q holds it", holder)
	}
	return fmt.Sprintf("its last request to %s it got %s", last.Point.Verb, last.Outcome)
}

func lastLogLine(t *engine.Trace, process string) string {
	for _, n := range slices.Backward(t.Notes) {
		if n.Process == process && n.Source == protocol.SourceLog {
			return fmt.Sprintf(": its last log line, at %s, is %q", check.FormatTime(n.At), n.Text)
		}
	}
	return ""
}
