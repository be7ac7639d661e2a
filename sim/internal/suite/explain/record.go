package explain

import (
	"cmp"
	"encoding/json"
	"path"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/finding/narrate"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A record joins the operations of a run with the trace of the failed test's cluster, up to the failure.
type record struct {
	*Recording
	test  *suite.TestRun
	trace *engine.Trace
	// operations are the requests and reads of the test and its controllers, without background work.
	operations []*suite.Operation
	// steps and writes are all those of the cluster in order, including those before the test.
	steps  []engine.Step
	writes []write
}

// newRecord returns nil if the test has no cluster.
func newRecord(all *Recording, test *suite.TestRun) *record {
	r := &record{Recording: all, test: test}
	tests := all.result.Tests
	for _, t := range tests[:slices.Index(tests, test)+1] { // a test that only reads caches has no trace of its own
		r.trace = cmp.Or(t.Trace, r.trace)
	}
	if r.trace == nil {
		return nil
	}
	r.operations = slices.DeleteFunc(slices.Clone(test.Operations), isBackground)
	steps := r.trace.Steps
	r.steps = steps[:sort.Search(len(steps), func(i int) bool { return steps[i].At > test.End })]
	writes := all.indexOf(r.trace).writes
	r.writes = writes[:sort.Search(len(writes), func(i int) bool { return writes[i].step.At > test.End })]
	return r
}

// isBackground reports whether an operation says nothing about the objects of a test: a watch or its event, a request for no
// resource, the work of envtest itself, or a controller's Lease or Event.
func isBackground(o *suite.Operation) bool {
	isWatch := o.IsEvent() || o.Point.Verb == "watch"
	isHeartbeat := !o.ByTest() && state.IsHeartbeat(o.Object, nil)
	return isWatch || isHeartbeat || o.SetUp || o.Object.Kind == ""
}

// isDirect reports whether an operation comes from code under test that a test has called: from a method Reconcile, or from
// the package of the test. Other packages may hold the helpers of tests.
func isDirect(o *suite.Operation) bool {
	if !o.ByTest() || len(o.Stack) == 0 {
		return false
	}
	caller := o.Stack[len(o.Stack)-1]
	return slices.ContainsFunc(o.Stack, func(f wire.StackLine) bool {
		isTested := caller.InTestFile() && !f.InTestFile() && path.Dir(f.File) == path.Dir(caller.File)
		return isTested || strings.HasSuffix(f.Function, ".Reconcile")
	})
}

func isTestsOwn(o *suite.Operation) bool { return o.ByTest() && !isDirect(o) }

func (w write) byTest() bool {
	if w.operation == nil {
		return w.step.Point.Process == wire.ActorTest
	}
	return isTestsOwn(w.operation)
}

// access describes an operation.
func (r *record) access(o *suite.Operation) APIAccess {
	a := APIAccess{Verb: o.Point.Verb, Subresource: o.Point.Detail, Object: o.Object, Actor: o.Actor, Queue: o.Queue, Stack: o.Stack}
	if isDirect(o) {
		a.Actor = wire.ActorController
	}
	if o.At == 0 || o.At > r.test.End {
		a.At = o.Raised
		return a
	}
	a.At = o.At
	a.Status = o.Status
	a.FollowsDeletion = a.Verb == suite.VerbRead && o.Object.Name != "" && r.isDeletedAt(o.Object, o.At)
	if len(o.Changes) > 0 {
		r.setChange(&a, o.Changes[0])
	}
	a.setExchange(r.stepOf(o))
	return a
}

// accessOfStep describes a step, with the source lines of its operation if a test has that.
func (r *record) accessOfStep(step *engine.Step) APIAccess {
	if o := r.indexOf(r.trace).senders[step.Point]; o != nil {
		return r.access(o)
	}
	p := step.Point
	a := APIAccess{Verb: p.Verb, Subresource: p.Detail, At: step.At, Actor: p.Process, Status: step.Status()}
	a.setExchange(step)
	return a
}

// setExchange takes the path and the API server's message. step may be nil.
func (a *APIAccess) setExchange(step *engine.Step) {
	a.Path = pathOf(step)
	a.Reason = reasonOf(step)
}

// pathOf returns the path of a request for no resource that the API server has, or else "". step may be nil.
func pathOf(step *engine.Step) string {
	if step == nil || step.Exchange == nil || step.Point.Kind != "" {
		return ""
	}
	withoutQuery, _, _ := strings.Cut(step.Exchange.Path, "?")
	return withoutQuery
}

// reasonOf returns the message with which the API server has refused a request, or "". step may be nil.
func reasonOf(step *engine.Step) string {
	if step == nil || step.Exchange == nil || !step.Failed() {
		return ""
	}
	var status struct{ Message string }
	_ = json.Unmarshal(step.Exchange.Answer, &status) // the code alone must do for a response that is no Status
	return status.Message
}

// isDeletedAt reports whether the last change of an object up to a time was its deletion.
func (r *record) isDeletedAt(object engine.Ref, at time.Duration) bool {
	for _, w := range slices.Backward(r.writes) {
		if w.step.At <= at && covers(object, w.Ref) {
			return w.Type == engine.Deleted
		}
	}
	return false
}

// accessOfWrite describes a write.
func (r *record) accessOfWrite(w write) APIAccess {
	a := r.accessOfStep(w.step)
	r.setChange(&a, w.Change)
	return a
}

func (r *record) setChange(a *APIAccess, c engine.Change) {
	a.Object = c.Ref
	a.Change = c.Type
	a.Fields = narrate.ChangedFields(c, r.test.Failure.Message)
}

// covers reports whether an object is the one that a request names, or may be among those that it lists.
func covers(asked, object engine.Ref) bool {
	agrees := func(wanted, found string) bool { return wanted == "" || wanted == found }
	inNamespace := object.Namespace == "" || agrees(asked.Namespace, object.Namespace)
	return sameKind(asked, object) && inNamespace && agrees(asked.Name, object.Name)
}

// sameKind ignores groups, because a read from a cache names none.
func sameKind(a, b engine.Ref) bool { return state.BareKind(a.Kind) == state.BareKind(b.Kind) }

func filter[T any](all []T, keeps func(T) bool) (kept []T) {
	for _, one := range all {
		if keeps(one) {
			kept = append(kept, one)
		}
	}
	return kept
}

func lastOf[T any](all []T, n int) []T { return all[max(0, len(all)-n):] }
