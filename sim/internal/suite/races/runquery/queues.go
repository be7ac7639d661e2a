package runquery

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// This file says whether the controllers are at rest in one recorded run, at the moment at which a test fails.

// An UnfinishedKey is a pending key with the name of its queue.
type UnfinishedKey struct {
	wire.PendingKey
	queue string
}

// ControllerNamed returns the subject of a sentence about a queue, which may have no name.
func ControllerNamed(queue string) string {
	if queue == "" {
		return "a controller"
	}
	return "the controller " + queue
}

// Describe says what the controller still has to do, at the time now.
func (k UnfinishedKey) Describe(now time.Duration) string {
	subject := ControllerNamed(k.queue)
	switch {
	case k.State == wire.KeyRunning:
		return fmt.Sprintf("%s is still reconciling %s", subject, k.Key)
	case k.State == wire.KeyQueued:
		return fmt.Sprintf("%s still has %s in its queue", subject, k.Key)
	case k.IsRetry:
		return fmt.Sprintf("%s is due to retry %s in %v", subject, k.Key, Rounded(k.Due-now))
	}
	return fmt.Sprintf("%s is due to requeue %s in %v", subject, k.Key, Rounded(k.Due-now))
}

// PendingKeys returns the keys whose reconciles may yet repair the state, the routine ones last. It leaves out the keys
// that only repeat themselves, and those of controllers that have stopped.
func PendingKeys(t *suite.TestRun) (keys []UnfinishedKey) {
	var routine []UnfinishedKey
	for _, q := range t.Failure.Queues {
		for _, k := range q.Pending {
			key := UnfinishedKey{PendingKey: k, queue: q.Name}
			switch {
			case q.IsStopped || repeatsItself(t, key):
			case key.IsRoutine():
				routine = append(routine, key)
			default:
				keys = append(keys, key)
			}
		}
	}
	return append(keys, routine...)
}

// PollingKey returns a key of the test that its controller has requeued again and again since the fault, without any error.
// Such a controller is not at rest: it may be waiting for an actor that envtest lacks, such as the program in a pod.
// The poll of a bystander does not count, and neither does one that does not concern the objects of the failure.
func PollingKey(failing, passing *suite.TestRun) (_ UnfinishedKey, ok bool) {
	return repeatingKey(failing, func(k UnfinishedKey) bool {
		return !k.IsRetry && !isBystander(k.queue, failing, passing) && ScopeOf(failing, passing).concerns(k)
	})
}

// isBystander reports whether the controller of a queue writes only kinds that end as in a passing run, while another kind
// does not. A controller that writes nothing is no bystander, because it may only be waiting to do so.
func isBystander(queue string, failing, passing *suite.TestRun) bool {
	own := withSortedItems(objectsAfter(failing.Operations))
	usual := withSortedItems(objectsAfter(counterpart(failing, passing)))
	writes := Filter(slices.Concat(failing.Operations, passing.Operations), func(o *suite.Operation) bool {
		return o.IsWrite() && strings.HasPrefix(o.Worker, queue+" ")
	})
	endsAlike := func(w *suite.Operation) bool { return differenceOfKind(w.Object.Kind, own, usual) == "" }
	return len(writes) > 0 && HoldsForAll(writes, endsAlike) && differenceOf(own, usual, "") != ""
}

// RetryingKey returns a key of the failure whose reconciles keep returning errors, although the API server rejects none of their
// writes. Many controllers wait in that way, with an error such as "the pod is not ready". An error with which the passing run
// ends too is no wait, because that run has reached the right state in spite of it.
func RetryingKey(failing, passing *suite.TestRun) (_ UnfinishedKey, ok bool) {
	return repeatingKey(failing, func(k UnfinishedKey) bool {
		isRejected := func(o *suite.Operation) bool {
			return k.hasMade(o) && o.At >= k.Reconciled[0] && o.IsWrite() && o.Status >= http.StatusBadRequest
		}
		isUsual := func(e LastingError) bool { return e.Worker == k.Worker() && e.IsAmong(LastingErrors(passing)) }
		mayWait := k.IsRetry && !slices.ContainsFunc(failing.Operations, isRejected) && !slices.ContainsFunc(LastingErrors(failing), isUsual)
		return mayWait && ScopeOf(failing, passing).concerns(k)
	})
}

// Worker returns the suite.Operation.Worker of the key's reconciles.
func (k UnfinishedKey) Worker() string { return k.queue + " " + k.Key }

// hasMade reports whether a reconcile of the key has made an operation.
func (k UnfinishedKey) hasMade(o *suite.Operation) bool { return o.Worker == k.Worker() }

// repeatingKey returns a waiting key of the test whose last few reconciles have all followed the fault.
func repeatingKey(t *suite.TestRun, matches func(UnfinishedKey) bool) (_ UnfinishedKey, ok bool) {
	for _, q := range t.Failure.Queues {
		for _, k := range q.Pending {
			key := UnfinishedKey{PendingKey: k, queue: q.Name}
			isWaiting := !q.IsStopped && k.State == wire.KeyWaiting
			isOfTest := slices.ContainsFunc(t.Operations, key.hasMade)
			if isWaiting && isOfTest && hasRepeatedSinceFault(t, k) && matches(key) {
				return key, true
			}
		}
	}
	return UnfinishedKey{}, false
}

func hasRepeatedSinceFault(t *suite.TestRun, k wire.PendingKey) bool {
	return len(k.Reconciled) >= wire.RecentReconciles && k.Reconciled[0] >= QuietSince(t)
}

// IsRoutine reports whether the key waits for a delay that its controller has chosen, as one that polls does, or for the
// next of several retries. A first retry may need further attempts, so one reconcile says little about it.
func (k UnfinishedKey) IsRoutine() bool {
	hasFailedOften := len(k.Reconciled) == wire.RecentReconciles
	isFirstRetry := k.IsRetry && !hasFailedOften
	return k.State == wire.KeyWaiting && !isFirstRetry
}

// repeatsItself reports whether the last few reconciles of a key have all followed the fault, and have changed nothing but
// times. A controller that polls or retries for ever always has a pending key, and the next pass would do the same again.
func repeatsItself(t *suite.TestRun, k UnfinishedKey) bool {
	if !hasRepeatedSinceFault(t, k.PendingKey) {
		return false
	}
	return !slices.ContainsFunc(t.Operations, func(o *suite.Operation) bool {
		isOfThoseReconciles := k.hasMade(o) && o.At >= k.Reconciled[0]
		return isOfThoseReconciles && ChangesState(o) && changesMoreThanTimes(o)
	})
}

// changesMoreThanTimes takes a write. edits has one entry for each object, besides those for the fields.
func changesMoreThanTimes(w *suite.Operation) bool {
	deletes := w.Changes[0].After == nil
	return deletes || len(edits(w)) > len(w.Changes)
}

// StoppedEarly returns the name of a queue whose workers have returned during the test although it had pending keys, as
// when the test's deadline ends the manager's context.
func StoppedEarly(t *suite.TestRun) (queue string, ok bool) {
	for _, q := range t.Failure.Queues {
		if q.IsStopped && q.LastUsed >= t.Start && len(q.Pending) > 0 {
			return q.Name, true
		}
	}
	return "", false
}

// An Interference is a way in which the tests' own code has kept a controller from doing its work.
type Interference struct {
	Text string
	// Place is the line at which that code has failed, if that is known.
	Place wire.StackLine
}

// InterferenceIn looks at a failing test of the run r.
func InterferenceIn(r *suite.SuiteResult, t *suite.TestRun) (_ Interference, ok bool) {
	byDouble := func(deed, message string, place wire.StackLine) (Interference, bool) {
		return Interference{Text: "the tests' own code, such as a strict mock, " + deed + " with " + quoted(message, place), Place: place}, true
	}
	if f := t.Failure; f.Reconcile != nil && !f.IsCrash {
		return byDouble("fails in a reconcile of "+ControllerNamed(f.Reconcile.Queue), f.Message, f.Place)
	}
	for _, q := range t.Failure.Queues {
		if len(q.EndedWorkers) == 0 {
			continue
		}
		w := q.EndedWorkers[0]
		if w.Message == "" {
			return Interference{Text: fmt.Sprintf("a worker of %s has ended while it reconciled %s, as after a call of FailNow", ControllerNamed(q.Name), w.Key)}, true
		}
		return byDouble("has ended a worker of "+ControllerNamed(q.Name), w.Message, w.Place)
	}
	for _, p := range r.Panics {
		if len(p.Stack) > 0 && p.Stack[0].InTestFile() && p.At >= t.Start {
			return byDouble("panics in a controller", p.Value, p.Stack[0])
		}
	}
	return Interference{}, false
}

// quoted puts the start of a message on one line.
func quoted(message string, place wire.StackLine) string {
	const maxLetters = 300
	letters := []rune(strings.Join(strings.Fields(message), " "))
	if len(letters) > maxLetters {
		letters = append(letters[:maxLetters], '…')
	}
	return fmt.Sprintf("`%s` at %s", string(letters), place)
}

// WaitsInFull reports whether the test of a control run has sat out the pause that it has at PausedOperation, and has
// then looked at the cluster as it does in the failing run. A deadline of the test or a limit of ours may prevent either.
func WaitsInFull(control, failing *suite.TestRun) bool {
	if control.Failure == nil {
		return control.State == wire.Passed
	}
	at := PausedOperation(failing)
	if at == nil {
		return false
	}
	pause := First(control.Operations, func(o *suite.Operation) bool { return o.Point == at.Point })
	if pause == nil {
		return false
	}
	end := pause.Raised + pause.Fault.Lasts()
	later := requestsAfter(control, pause)
	goesOnEarly := len(later) > 0 && later[0].Raised < end
	if control.End < end || goesOnEarly {
		return false
	}
	return len(later) > 0 || len(requestsAfter(failing, at)) == 0
}

// PausedOperation returns the request at which a control run lets a test wait before its failed assertion, or nil.
func PausedOperation(t *suite.TestRun) *suite.Operation {
	return cmp.Or(Last(t.Operations, IsTestWrite), First(t.Operations, IsTestRequest))
}

// requestsAfter returns the requests that the test has sent after one of its own.
func requestsAfter(t *suite.TestRun, request *suite.Operation) []*suite.Operation {
	return Filter(t.Operations[slices.Index(t.Operations, request)+1:], IsTestRequest)
}
