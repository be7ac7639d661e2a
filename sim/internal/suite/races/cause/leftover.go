package cause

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

// A leftover is an object of an earlier test that still exists when another test begins.
type leftover struct {
	object  engine.Ref
	creator *suite.TestRun
	create  *suite.Operation
	// isTerminating reports that only its finalizers keep the object.
	isTerminating bool
	// deletion is the request that has made it terminate, or nil.
	deletion *suite.Operation
}

// explainLeftover reports whether a test fails because it meets a leftover. If so, that object becomes the cause.
func explainLeftover(a *analysis.FailureAnalysis, r *races.Race) bool {
	if r.Class == races.ControllerBug {
		return false
	}
	left, meeting := harmfulLeftover(a.Failing, leftoversAt(a.Failing, a.Result))
	if meeting == nil || isMeantToStay(a, left) {
		return false
	}
	tests := runquery.TreeOf(a.Result)
	isCreator := func(name string) bool { return name == left.creator.Name || tests.Contains(left.creator.Name, name) }
	without := a.TestIn(a.Run(a.Schedule.WithoutTests(isCreator)))
	if !a.GetsFurther(without) {
		return false
	}
	object := left.object.Kind + " " + left.object.Name
	remedy := "delete it there and wait until it is gone"
	condition := "behind"
	if left.isTerminating {
		remedy = "wait there until it is gone"
		condition = "terminating"
	}
	blamed := left.create
	action := "created"
	if d := left.deletion; d != nil && d.ByTest() && len(d.Stack) > 0 {
		blamed = d
		action = "deleted"
	}
	r.Class = races.TestRace
	r.Sides = slices.Concat(a.SidesOf(blamed), a.SidesOf(meeting), []races.RaceSide{races.FailedAssertion(r)})
	r.Sides[0].Text = fmt.Sprintf("an earlier %s leaves %s %s; it is %s", left.creator.Kind, object, condition, action)
	r.Cause = blamed.Stack[0]
	if blamed == left.create && blamed.ByTest() { // a helper that creates objects does not know when to delete them
		r.Cause = blamed.Stack[len(blamed.Stack)-1]
	}
	r.Culprits = []string{fmt.Sprintf("%s that %q leaves, from %s", left.object.Kind, left.creator.Name, r.Cause)}
	if meeting.Object.Name != "" { // two tests with one name for their objects fail in either order
		r.Culprits = append(r.Culprits, "leftover "+left.object.String())
		remedy += ", or use another name"
	}
	r.Evidence = []string{fmt.Sprintf("the test passes without the %s that leaves %s, so %s", left.creator.Kind, object, remedy)}
	return true
}

// isMeantToStay reports whether the test has the same leftover in a run that passes, as a test of idempotence has.
func isMeantToStay(a *analysis.FailureAnalysis, left leftover) bool {
	plain := a.Run(a.Plain(a.Schedule))
	test := a.TestIn(plain)
	if left.isTerminating || test.State != wire.Passed {
		return false
	}
	return slices.ContainsFunc(leftoversAt(test, plain), func(l leftover) bool { return l.object == left.object })
}

// leftoversAt returns the leftovers at the start of a test. What the set-up or a parent has created is meant to stay.
func leftoversAt(test *suite.TestRun, r *suite.SuiteResult) (all []leftover) {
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
			i := slices.IndexFunc(all, func(l leftover) bool { return l.object == c.Ref })
			switch {
			case c.Type == engine.Added:
				all = append(all, leftover{object: c.Ref, creator: testOf[w], create: w})
			case i < 0:
			case c.Type == engine.Deleted:
				all = slices.Delete(all, i, i+1)
			default:
				object := unstructured.Unstructured{Object: c.After.Content()}
				all[i].isTerminating = object.GetDeletionTimestamp() != nil
				if all[i].isTerminating && all[i].deletion == nil {
					all[i].deletion = w
				}
			}
		}
	}
	return slices.DeleteFunc(all, func(l leftover) bool {
		hasEnded := l.creator.State == wire.Passed && l.creator.End <= test.Start
		return !hasEnded || l.creator.Kind == wire.SuiteNode || l.creator.Name == test.Name || len(l.create.Stack) == 0
	})
}

// harmfulLeftover returns a leftover with the operation in which a failing test meets it, or a nil operation. Tests share
// many objects without harm, such as a namespace. So the test must fail at that very operation, or else take a
// terminating object for its own.
func harmfulLeftover(failing *suite.TestRun, all []leftover) (leftover, *suite.Operation) {
	judged := runquery.RejectedWrite(failing)
	if runquery.FailedRead(failing) != nil {
		judged = runquery.Last(failing.Operations, runquery.ByTest) // recorded.FailedRead may return a copy
	}
	for _, l := range all {
		if judged != nil && l.isFoundBy(judged) && !hasChange(failing, engine.Deleted, l.object) {
			return l, judged
		}
	}
	for _, l := range all {
		meeting := runquery.First(failing.Operations, func(o *suite.Operation) bool { return o.ByTest() && o.Object == l.object })
		if l.isTerminating && meeting != nil && l.isFoundBy(meeting) && !hasChange(failing, engine.Added, l.object) {
			return l, meeting
		}
	}
	return leftover{}, nil
}

// isFoundBy reports whether an operation reads the object, or cannot create another of its name.
func (l leftover) isFoundBy(o *suite.Operation) bool {
	if o.IsWrite() {
		return o.Point.Verb == "create" && o.Status == http.StatusConflict && o.Object == l.object
	}
	return o.Status < http.StatusBadRequest && runquery.MayBeSameObject(o.Object, l.object)
}

func hasChange(t *suite.TestRun, change string, object engine.Ref) bool {
	matches := func(c engine.Change) bool { return c.Type == change && c.Ref == object }
	return slices.ContainsFunc(t.Operations, func(o *suite.Operation) bool { return slices.ContainsFunc(o.Changes, matches) })
}
