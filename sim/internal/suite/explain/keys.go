package explain

import (
	"cmp"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A suspect is a key that a report may show.
type suspect struct {
	*check.Key
	// operations are those of the key's reconciles during the test.
	operations []*suite.Operation
	outcome    KeyOutcome
	weight     int
}

// The weights of the ties between a key and a failure. They add up.
const (
	namesTestsObject = 1 << iota // the key has the name of an object that the test has written
	touchesSubject               // a reconcile has read the subject, or has written an object of its kind
	isInTrouble                  // the key has another tie, and its reconcile fails or has not ended
	namesSubject                 // the key has the name of the subject, or of an owner of it
	writesSubject
)

// describeKeys adds the keys that have most to do with the failure.
func (q *inquiry) describeKeys() {
	queues := q.queuesDuringTest()
	suspects := q.suspects(queues)
	for i, s := range suspects[:min(len(suspects), maxKeys)] {
		if i > 0 && s.weight < isInTrouble && suspects[0].weight >= namesSubject { // it would only distract
			break
		}
		since := q.test.Start
		for _, attempt := range lastOf(s.Attempts, 1) {
			since = attempt.Start
		}
		ofLast := filter(s.operations, func(o *suite.Operation) bool { return o.Raised >= since })
		s.outcome.Accesses = q.showLast(ofLast, maxAccesses)
		s.outcome.Unchanging = q.unchangingAttempts(s)
		if s.State() != check.KeyInWork && s.State() != check.KeyQueued {
			s.outcome.Unheeded = q.unheededBy(s, max(since, lastWakeUp(s.Key, queues)))
		}
		q.keys = append(q.keys, s)
		q.report.Keys = append(q.report.Keys, s.outcome)
	}
	if len(suspects) == 0 && len(q.report.DirectCall) == 0 {
		q.report.Unheeded = q.unheededByAll(queues)
	}
}

// unchangingAttempts implements KeyOutcome.Unchanging.
func (r *record) unchangingAttempts(s *suspect) int {
	var lastChange time.Duration
	for _, o := range s.operations {
		if len(o.Changes) > 0 {
			lastChange = o.At
		}
	}
	return len(filter(s.Attempts, func(a check.Attempt) bool { return a.Start >= lastChange }))
}

// queuesDuringTest returns a trace with the queue operations of the test. Earlier ones may
// belong to a manager that has stopped, and those at the instant of the failure to the test's clean-up.
func (r *record) queuesDuringTest() *engine.Trace {
	during := &engine.Trace{}
	for _, n := range r.trace.Notes {
		if n.Process == wire.ActorController && n.Source != wire.SourceCache && r.test.Start <= n.At && n.At < r.test.End {
			during.Notes = append(during.Notes, n)
		}
	}
	return during
}

// suspects returns the keys that have a tie to the failure, the likeliest cause first.
func (q *inquiry) suspects(queues *engine.Trace) (all []*suspect) {
	subjectKeys := q.subjectKeys()
	testsKeys := map[string]bool{}
	for _, w := range q.testsWrites() {
		testsKeys[w.Ref.Key()] = true
	}
	byWorker := map[string][]*suite.Operation{}
	for _, o := range q.operations {
		byWorker[o.Worker] = append(byWorker[o.Worker], o)
	}
	for _, k := range q.withIdleKeys(check.Keys(queues, q.report.At), subjectKeys) {
		s := &suspect{Key: k, operations: byWorker[workerOf(k)]}
		s.outcome = KeyOutcome{Queue: k.Queue, Key: k.Name, State: k.State(), Fate: k.Fate()}
		s.weight = q.tiesOf(s.operations)
		if subjectKeys[k.Name] {
			s.weight |= namesSubject
		}
		if testsKeys[k.Name] {
			s.weight |= namesTestsObject
		}
		if s.weight == 0 {
			continue
		}
		s.outcome.Error, s.outcome.Repeats = q.lastError(k, queues)
		if s.outcome.Error != "" || k.State() == check.KeyInWork {
			s.weight |= isInTrouble
		} else if q.isGoneFromList(k) {
			continue
		}
		all = append(all, s)
	}
	slices.SortStableFunc(all, func(a, b *suspect) int {
		return cmp.Or(cmp.Compare(b.weight, a.weight), cmp.Compare(b.Last(), a.Last()))
	})
	return all
}

// isGoneFromList reports whether the test has last read a list, and a key belongs to a deleted object of that kind. The controller
// is right to ignore all later events for that key.
func (q *inquiry) isGoneFromList(k *check.Key) bool {
	if q.subject.Name != "" {
		return false
	}
	for _, w := range slices.Backward(q.writes) {
		if covers(q.subject, w.Ref) && w.Ref.Key() == k.Name {
			return w.Type == engine.Deleted
		}
	}
	return false
}

// lastFinished returns the last reconcile of a key that has ended, or the zero value.
func lastFinished(k *check.Key) (last check.Attempt, exists bool) {
	for _, a := range slices.Backward(k.Attempts) {
		if !a.Running {
			return a, true
		}
	}
	return check.Attempt{}, false
}

// workerOf returns the Worker of the operations of a key's reconciles.
func workerOf(k *check.Key) string { return k.Queue + " " + k.Name }

// tiesOf returns the weights that a key gets for the operations of its reconciles.
func (q *inquiry) tiesOf(operations []*suite.Operation) (weight int) {
	for _, o := range operations {
		isSubject := covers(q.subject, o.Object) || slices.ContainsFunc(o.Changes, func(c engine.Change) bool { return covers(q.subject, c.Ref) })
		switch {
		case isSubject && o.IsWrite():
			weight |= writesSubject | touchesSubject
		case isSubject, o.IsWrite() && sameKind(q.subject, o.Object):
			weight |= touchesSubject
		}
	}
	return weight
}

// subjectKeys returns the keys of the subject and of its owners.
func (q *inquiry) subjectKeys() map[string]bool {
	keys := map[string]bool{}
	if q.subject.Name == "" {
		return keys
	}
	keys[q.subject.Key()] = true
	for _, w := range lastOf(filter(q.writes, func(w write) bool { return covers(q.subject, w.Ref) }), 1) {
		for _, key := range w.ownerKeys() {
			keys[key] = true
		}
	}
	return keys
}

// ownerKeys returns the keys that the owners of the written object may have. A reference does not say whether its owner
// has a namespace.
func (w write) ownerKeys() (keys []string) {
	for _, owner := range jsonobj.Items(cmp.Or(w.After, w.Before).Content(), "metadata", "ownerReferences") {
		name := jsonobj.String(owner, "name")
		keys = append(keys, name, w.Ref.Namespace+"/"+name)
	}
	return keys
}

// withIdleKeys adds the keys with some names that were reconciled only before the test.
func (r *record) withIdleKeys(keys []*check.Key, names map[string]bool) []*check.Key {
	for _, n := range r.trace.Notes {
		if n.Op != protocol.QueueGet || n.Process != wire.ActorController || n.At >= r.test.Start || !names[n.Key] {
			continue
		}
		if !slices.ContainsFunc(keys, func(k *check.Key) bool { return k.Queue == n.Source && k.Name == n.Key }) {
			keys = append(keys, &check.Key{Process: n.Process, Queue: n.Source, Name: n.Key})
		}
	}
	return keys
}

// lastError returns the error of a key's last finished reconcile, and how many of its reconciles have returned the same.
func (r *record) lastError(k *check.Key, queues *engine.Trace) (text string, repeats int) {
	last, hasFinished := lastFinished(k)
	if !hasFinished {
		return "", 0
	}
	// The times do not suffice: a reconcile that only reads caches can succeed at the instant at which another has failed.
	hasSucceeded := slices.ContainsFunc(queues.Notes[last.FirstNote:last.LastNote], func(n engine.Note) bool {
		return n.Op == protocol.QueueForget && n.Source == k.Queue && n.Key == k.Name
	})
	if hasSucceeded {
		return "", 0
	}
	end := last.End
	worker := workerOf(k)
	counts := map[string]int{}
	for _, e := range r.errors {
		if e.Worker != worker || e.At < r.test.Start || e.At > end {
			continue
		}
		counts[e.Text]++
		if e.At == end {
			text = e.Text
		}
	}
	return text, counts[text]
}
