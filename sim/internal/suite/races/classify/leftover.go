package classify

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A Leftover is an object of an earlier test that still exists when another test begins.
type Leftover struct {
	Object  engine.Ref
	Creator *suite.TestRun
	Create  *suite.Operation
	// IsTerminating reports that only its finalizers keep the object.
	IsTerminating bool
	// Deletion is the request that has made it terminate, or nil.
	Deletion *suite.Operation
	// Meeting is the operation in which the failing test meets the object.
	Meeting *suite.Operation
}

// judgeLeftover needs a test that meets a leftover and passes without its creator, and no evidence against the controller.
func judgeLeftover(a *analysis.FailureAnalysis, reviewed analysis.ControlVerdict) (_ Verdict, holds bool) {
	if reviewed.Class == races.ControllerBug {
		return Verdict{}, false
	}
	left, meeting := harmfulLeftover(a.Failing, leftoversAt(a.Failing, a.Result))
	if meeting == nil || isMeantToStay(a, left) {
		return Verdict{}, false
	}
	tests := runquery.TreeOf(a.Result)
	isCreator := func(name string) bool { return name == left.Creator.Name || tests.Contains(left.Creator.Name, name) }
	if !a.GetsFurther(a.TestIn(a.Run(a.Schedule.WithoutTests(isCreator)))) {
		return Verdict{}, false
	}
	remedy := "delete it there and wait until it is gone"
	if left.IsTerminating {
		remedy = "wait there until it is gone"
	}
	if meeting.Object.Name != "" {
		remedy += ", or use another name"
	}
	v := testRace(fmt.Sprintf("the test passes without the %s that leaves %s %s, so %s", left.Creator.Kind, left.Object.Kind, left.Object.Name, remedy))
	left.Meeting = meeting
	v.Leftover = &left
	return v, true
}

// isMeantToStay reports whether the test has the same leftover in a run that passes, as a test of idempotence has.
func isMeantToStay(a *analysis.FailureAnalysis, left Leftover) bool {
	plain := a.Reference()
	test := a.TestIn(plain)
	if left.IsTerminating || test.State != wire.Passed {
		return false
	}
	return slices.ContainsFunc(leftoversAt(test, plain), func(l Leftover) bool { return l.Object == left.Object })
}

// leftoversAt returns the leftovers at the start of a test. What the set-up or a parent has created is meant to stay.
func leftoversAt(test *suite.TestRun, r *suite.SuiteResult) (all []Leftover) {
	var writes []*suite.Operation
	testOf := map[*suite.Operation]*suite.TestRun{}
	for _, t := range r.Tests {
		for _, o := range t.Operations {
			if runquery.ChangesState(o) && o.At <= test.Start {
				writes = append(writes, o)
				testOf[o] = t
			}
		}
	}
	slices.SortStableFunc(writes, func(a, b *suite.Operation) int { return cmp.Compare(a.At, b.At) })
	for _, w := range writes {
		for _, c := range w.Changes {
			i := slices.IndexFunc(all, func(l Leftover) bool { return l.Object == c.Ref })
			switch {
			case c.Type == engine.Added:
				all = append(all, Leftover{Object: c.Ref, Creator: testOf[w], Create: w})
			case i < 0:
			case c.Type == engine.Deleted:
				all = slices.Delete(all, i, i+1)
			default:
				object := unstructured.Unstructured{Object: c.After.Content()}
				all[i].IsTerminating = object.GetDeletionTimestamp() != nil
				if all[i].IsTerminating && all[i].Deletion == nil {
					all[i].Deletion = w
				}
			}
		}
	}
	return slices.DeleteFunc(all, func(l Leftover) bool {
		hasEnded := l.Creator.State == wire.Passed && l.Creator.End <= test.Start
		return !hasEnded || l.Creator.Kind == wire.SuiteNode || l.Creator.Name == test.Name || len(l.Create.Stack) == 0
	})
}

// harmfulLeftover returns a leftover with the operation in which a failing test meets it, or a nil operation. Tests share
// many objects without harm, such as a namespace. So the test must fail at that very operation, or else take a
// terminating object for its own.
func harmfulLeftover(failing *suite.TestRun, all []Leftover) (Leftover, *suite.Operation) {
	judged := runquery.RejectedWrite(failing)
	if runquery.FailedRead(failing) != nil {
		judged = runquery.Last(failing.Operations, runquery.ByTest) // FailedRead may return a copy
	}
	for _, l := range all {
		if judged != nil && l.isFoundBy(judged) && !hasChange(failing, engine.Deleted, l.Object) {
			return l, judged
		}
	}
	for _, l := range all {
		meeting := runquery.First(failing.Operations, func(o *suite.Operation) bool { return o.ByTest() && o.Object == l.Object })
		if l.IsTerminating && meeting != nil && l.isFoundBy(meeting) && !hasChange(failing, engine.Added, l.Object) {
			return l, meeting
		}
	}
	return Leftover{}, nil
}

// isFoundBy reports whether an operation reads the object, or cannot create another of its name.
func (l Leftover) isFoundBy(o *suite.Operation) bool {
	if o.IsWrite() {
		return o.Point.Verb == "create" && o.Status == http.StatusConflict && o.Object == l.Object
	}
	return o.Status < http.StatusBadRequest && runquery.MayBeSameObject(o.Object, l.Object)
}

func hasChange(t *suite.TestRun, change string, object engine.Ref) bool {
	matches := func(c engine.Change) bool { return c.Type == change && c.Ref == object }
	return slices.ContainsFunc(t.Operations, func(o *suite.Operation) bool { return slices.ContainsFunc(o.Changes, matches) })
}
