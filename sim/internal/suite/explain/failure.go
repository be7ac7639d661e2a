package explain

import (
	"net/http"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// Limits that keep a report short enough to read.
const (
	maxKeys     = 2
	maxAccesses = 3
	maxUnheeded = 2
	maxRefused  = 2
)

// An inquiry builds one FailureReport.
type inquiry struct {
	*record
	report *FailureReport
	// subject is the object of FailureReport.Last, or the zero value.
	subject engine.Ref
	// shown holds the operations that the report has so far.
	shown []*suite.Operation
	// lastCall holds all operations of the call of FailureReport.DirectCall, and keys the keys of FailureReport.Keys.
	lastCall []*suite.Operation
	keys     []*suspect
}

// Failure is Recording.Failure for a caller that explains only one test of a run.
func Failure(result *suite.SuiteResult, test *suite.TestRun) *FailureReport {
	return NewRecording(result).Failure(test)
}

// Failure explains a test. The result is nil if the test is nil, has not failed, or has not used a cluster.
func (all *Recording) Failure(test *suite.TestRun) *FailureReport {
	if test == nil || test.Failure == nil {
		return nil
	}
	r := newRecord(all, test)
	if r == nil {
		return nil
	}
	byTest := filter(r.operations, (*suite.Operation).ByTest)
	ownRefusal := r.testsRefusal()
	if len(byTest) == 0 && ownRefusal == nil {
		return nil
	}
	report := &FailureReport{Place: test.Failure.Place, Message: test.Failure.Message, Start: test.Start, At: test.End}
	q := &inquiry{record: r, report: report}
	if len(byTest) > 0 && !isDirect(byTest[len(byTest)-1]) {
		q.describeSubject(byTest[len(byTest)-1])
	}
	q.lastCall = lastDirectCall(byTest)
	q.report.DirectCall = q.showLast(q.lastCall, maxAccesses)
	if !all.result.Missing.Contains(capability.QueueTracing) {
		q.describeKeys()
	}
	q.describeRefusals(ownRefusal)
	q.report.Names = q.namesInMessages()
	return q.report
}

// describeSubject adds the test's last operation, and the state and the writers of its object.
func (q *inquiry) describeSubject(last *suite.Operation) {
	access := q.access(last)
	q.report.Last = &access
	q.subject = access.Object
	if last.IsWrite() && q.subject.Name == "" { // a refused create of a generated name has no history
		return
	}
	writes := filter(q.writes, func(w write) bool { return covers(q.subject, w.Ref) && w.operation != last })
	if len(writes) == 0 {
		q.report.IsAbsent = !last.IsWrite() && last.Status != http.StatusOK && !q.wasGiven()
		return
	}
	latest := writes[len(writes)-1]
	for _, w := range lastOf(q.hiddenBy(latest), 1) {
		q.report.Writes = append(q.report.Writes, q.accessOfWrite(w))
	}
	q.report.Writes = append(q.report.Writes, q.accessOfWrite(latest))
	if latest.After == nil || last.IsWrite() {
		return
	}
	q.report.IsUnused = q.subject.Name != "" && !q.isUsed(latest.Ref)
	q.report.Finalizers = state.AwaitedFinalizers(latest.After)
}

// hiddenBy returns the earlier writes of an object that may matter more than its latest write. A test that checks a spec,
// for example, learns nothing from the update of the status that follows each change of that spec.
func (r *record) hiddenBy(latest write) []write {
	byOthers := filter(r.lifeOf(latest.Ref), func(w write) bool { return !w.byTest() })
	isOfStatus := func(w write) bool { return w.step.Point.Detail == "status" }
	switch {
	case latest.byTest():
		return byOthers
	case isOfStatus(latest):
		return slices.DeleteFunc(byOthers, isOfStatus)
	}
	return nil
}

// isUsed reports whether other code than a test has written an object, or may have read it during the failed test.
func (r *record) isUsed(object engine.Ref) bool {
	isWritten := slices.ContainsFunc(r.lifeOf(object), func(w write) bool { return !w.byTest() })
	isAskedFor := slices.ContainsFunc(r.operations, func(o *suite.Operation) bool { return !isTestsOwn(o) && covers(o.Object, object) })
	return isWritten || isAskedFor
}

// wasGiven reports whether the subject may be one of the objects with which a cluster starts.
func (q *inquiry) wasGiven() bool {
	isDelivered := slices.ContainsFunc(q.trace.Steps, func(s engine.Step) bool {
		return s.At <= q.test.End && s.Revision != nil && covers(q.subject, s.Revision.Ref())
	})
	return isDelivered || slices.ContainsFunc(q.trace.Given, func(c engine.Change) bool { return covers(q.subject, c.Ref) })
}

// lifeOf returns the writes of an object since it was last created, because many suites use one name in all tests.
func (r *record) lifeOf(object engine.Ref) (life []write) {
	for _, w := range r.writes {
		if w.Ref != object {
			continue
		}
		if w.Type == engine.Added {
			life = nil
		}
		life = append(life, w)
	}
	return life
}

// lastDirectCall returns the operations of the test's last call of the code under test.
func lastDirectCall(byTest []*suite.Operation) (call []*suite.Operation) {
	caller := func(o *suite.Operation) wire.StackLine { return o.Stack[len(o.Stack)-1] }
	for i, o := range byTest {
		if !isDirect(o) {
			continue
		}
		continuesCall := i > 0 && isDirect(byTest[i-1]) && caller(byTest[i-1]) == caller(o)
		if !continuesCall {
			call = nil
		}
		call = append(call, o)
	}
	return call
}

// showLast describes the last few of some operations. Of those that the same code repeats, only the last counts.
func (q *inquiry) showLast(all []*suite.Operation, most int) (accesses []APIAccess) {
	var chosen []*suite.Operation
	for _, o := range slices.Backward(all) {
		if len(chosen) < most && !repeatsAny(o, chosen) {
			chosen = append(chosen, o)
		}
	}
	for _, o := range slices.Backward(chosen) {
		accesses = append(accesses, q.access(o))
	}
	q.shown = append(q.shown, chosen...)
	return accesses
}

func repeatsAny(o *suite.Operation, others []*suite.Operation) bool {
	return slices.ContainsFunc(others, func(other *suite.Operation) bool {
		return o.Point.Verb == other.Point.Verb && o.Object.Kind == other.Object.Kind && o.Status == other.Status && slices.Equal(o.Stack, other.Stack)
	})
}
