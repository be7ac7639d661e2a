package diagnose

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// Processes returns the names of the operator's processes: the main one and its companions.
func Processes(o *discover.Operator) []string {
	all := []string{discover.ProgramName}
	for _, c := range o.Companions {
		all = append(all, c.Name)
	}
	return all
}

// sameObject compares an object of a trace with one of the repository, which has a namespace even if its
// kind is cluster-scoped.
func sameObject(traced, object engine.Ref) bool {
	return state.BareKind(traced.Kind) == state.BareKind(object.Kind) && traced.Name == object.Name && (traced.Namespace == "" || traced.Namespace == object.Namespace)
}

// lastContent returns the last revision that an object had in a run, or nil if it never existed.
func lastContent(run *engine.Trace, object engine.Ref) (content map[string]any) {
	var last engine.Revision
	eachChange(run, func(_ string, c *engine.Change) {
		if c.After != nil && sameObject(c.Ref, object) {
			last = c.After
		}
	})
	if last == nil {
		return nil
	}
	return last.Content()
}

// eachChange visits the writes of a run in order. The process of the initial objects is engine.User.
func eachChange(run *engine.Trace, visit func(process string, c *engine.Change)) {
	for i := range run.Given {
		visit(engine.User, &run.Given[i])
	}
	for i := range run.Steps {
		for k := range run.Steps[i].Changes {
			visit(run.Steps[i].Point.Process, &run.Steps[i].Changes[k])
		}
	}
}

// UsesObject reports whether one of the processes read or wrote an object in a run. Of a program whose cache
// reads are not recorded, it assumes that it reads whatever it lists.
func UsesObject(processes []string, r *run.Result, object engine.Ref) bool {
	content := lastContent(r.Trace, object)
	if content == nil {
		return false
	}
	own := labels.Set((&unstructured.Unstructured{Object: content}).GetLabels())
	if slices.ContainsFunc(r.CacheReads, func(read protocol.CacheRead) bool {
		if !read.Found || read.Kind != state.BareKind(object.Kind) || read.Namespace != "" && read.Namespace != object.Namespace {
			return false
		}
		selector, err := labels.Parse(read.Labels)
		return read.Name == object.Name || read.Name == "" && (err != nil || selector.Matches(own))
	}) {
		return true
	}
	listed, watched := false, false
	for i := range r.Trace.Steps {
		switch p := &r.Trace.Steps[i].Point; {
		case state.BareKind(p.Kind) != state.BareKind(object.Kind) || !slices.Contains(processes, p.Process) || p.Verb == engine.VerbDeliver:
		case p.Verb == "list" || p.Verb == "watch":
			listed = listed || p.Object == "" || p.Object == object.Namespace
			watched = watched || p.Verb == "watch"
		case sameObject(engine.ParseKey(p.Kind, p.Object), object):
			return true
		}
	}
	return listed && (!watched || len(r.CacheReads) == 0)
}

// reactionTime is how long after a watch event or a write a request counts as part of the same reconcile.
const reactionTime = time.Second

// Called reports whether one of the processes sent a request to what a stub answers while it reconciled. A
// request that it also sends before the user does anything, or only on a timer, does not count.
func Called(processes []string, run *engine.Trace, stub run.Advice) bool {
	reconciling, _ := calls(processes, run, stub)
	return reconciling
}

// Hindered reports whether the lack of a stub may have kept the processes from their work. A host that they
// also call before the user does anything is taken for telemetry, unless a status or an Event names it.
func Hindered(processes []string, run *engine.Trace, lacking run.Advice) (hindered bool) {
	reconciling, atStart := calls(processes, run, lacking)
	if !atStart {
		return reconciling
	}
	host, _, _ := strings.Cut(lacking.Subject, ":")
	host = host[strings.LastIndex(host, "*")+1:]
	eachChange(run, func(process string, c *engine.Change) {
		if !hindered && host != "" && c.After != nil && slices.Contains(processes, process) {
			content := c.After.Content()
			hindered = strings.Contains(fmt.Sprint(content["status"], content["message"], content["note"]), host)
		}
	})
	return hindered
}

// calls reports whether the processes asked a stub while they reconciled, and whether they did before they
// had anything to reconcile.
func calls(processes []string, run *engine.Trace, stub run.Advice) (reconciling, atStart bool) {
	firstWork := slices.IndexFunc(run.Steps, func(s engine.Step) bool { return s.Point.Process == engine.User })
	if slices.ContainsFunc(run.Steps[:max(firstWork, 0)], func(s engine.Step) bool {
		return slices.Contains(processes, s.Point.Process) && s.Point.Detail == "status"
	}) {
		firstWork = 0 // the operator reconciles the initial objects
	}
	background, busyUntil := map[string]bool{}, map[string]time.Duration{}
	for i := range run.Steps {
		step := &run.Steps[i]
		switch p := step.Point; {
		case !slices.Contains(processes, p.Process):
		case Asks(p, stub) && i < firstWork:
			background[p.Action()] = true
		case Asks(p, stub):
			reconciling = reconciling || !background[p.Action()] && step.Raised < busyUntil[p.Process]
		case p.Verb == engine.VerbDeliver && isWork(engine.ParseKey(p.Kind, p.Object), step.Revision),
			slices.ContainsFunc(step.Changes, func(c engine.Change) bool { return isWork(c.Ref, c.After) }):
			busyUntil[p.Process] = step.At + reactionTime
		}
	}
	return reconciling, len(background) > 0
}

// isWork reports whether a revision, which is nil for a deletion, is more than a heartbeat.
func isWork(ref engine.Ref, revision engine.Revision) bool {
	return revision == nil || !check.Heartbeat(ref, revision.Content())
}

// Asks reports whether a request is for a stub. A trace does not show the command of an exec request or the
// container of a log, so any such request counts.
func Asks(p engine.Point, stub run.Advice) bool {
	switch stub.Kind {
	case run.UnansweredHost, run.UnsupportedProtocol:
		return stub.Covers(p)
	case run.BrokenApplication:
		return p.Verb == engine.VerbCall && p.Kind == engine.PodCallee(stub.Subject, p.Address())
	case run.UnansweredExec:
		return p.Kind == "Pod" && p.Detail == "exec"
	case run.UnansweredLog:
		return p.Kind == "Pod" && p.Detail == "log"
	}
	return false
}
