package explain

import (
	"cmp"
	"net/http"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A tie says what connects a refused request of the code under test with a failure.
type tie int

// The values of tie, from the weakest to the strongest.
const (
	noTie           tie = iota
	precedesError       // a controller's error follows the request
	concernsTest        // the request, or the reconcile that sends it, is about an object or a namespace of the test
	inLastReconcile     // the last reconcile of a reported key sends the request, or the test's last call of a reconciler
	quotedByError       // the controller's error contains the API server's message
)

// describeRefusals adds the refusal behind the failure, and a few others. own is the result of testsRefusal.
func (q *inquiry) describeRefusals(own *suite.Operation) {
	lasting := q.lastingRefusals()
	closest, strength := q.closestRefusal(lasting)
	switch {
	case own != nil:
		q.report.Refusal = &Refusal{APIAccess: q.access(own)}
	case closest != nil:
		q.report.Refusal = &Refusal{APIAccess: q.access(closest), OnlyPrecedes: strength == precedesError}
		q.report.Refusal.MayBeUnrelated = strength == concernsTest && q.failingKey() == nil
		q.shown = append(q.shown, closest)
	case q.failingKey() != nil:
		q.report.Refusal = q.earlierRefusal()
	}
	isNews := func(o *suite.Operation) bool { return !repeatsAny(o, q.shown) && !isDiscoveryAnswer(q.stepOf(o)) }
	q.report.Refused = q.showLast(filter(lasting, isNews), maxRefused)
}

// requests returns the operations and the requests for no resource up to the failure, in the order in which they were raised.
func (r *record) requests() []*suite.Operation {
	all := filter(slices.Concat(r.operations, r.test.PathRequests), func(o *suite.Operation) bool { return o.At <= r.test.End })
	slices.SortStableFunc(all, func(a, b *suite.Operation) int { return cmp.Compare(a.Raised, b.Raised) })
	return all
}

// testsRefusal returns the test's own request if that was refused, and the test has asked for nothing since. Otherwise it
// returns nil.
func (r *record) testsRefusal() *suite.Operation {
	for _, o := range slices.Backward(r.requests()) {
		if !o.ByTest() || isDiscoveryAnswer(r.stepOf(o)) {
			continue
		}
		if isTestsOwn(o) && isRefusal(o) {
			return o
		}
		break
	}
	return nil
}

// lastingRefusals returns the refused requests of the code under test in order, unless a retry has succeeded.
func (q *inquiry) lastingRefusals() (refused []*suite.Operation) {
	type request struct {
		verb, subresource, path string
		object                  engine.Ref
	}
	hasSucceeded := map[request]bool{}
	for _, o := range slices.Backward(q.requests()) {
		if isTestsOwn(o) || o.Status == 0 {
			continue
		}
		asked := request{o.Point.Verb, o.Point.Detail, pathOf(q.stepOf(o)), o.Object}
		isRelevant := o.Point.Object != suite.Leftover || covers(q.subject, o.Object)
		if !isRefusal(o) {
			hasSucceeded[asked] = true
		} else if isRelevant && !hasSucceeded[asked] {
			refused = append(refused, o)
		}
	}
	slices.Reverse(refused)
	return refused
}

// isRefusal reports whether a response is an error, other than the answer that an object exists or does not.
func isRefusal(o *suite.Operation) bool {
	answer := http.StatusNotFound
	if o.Point.Verb == "create" {
		answer = http.StatusConflict
	}
	isAnswer := o.Status == answer && o.Object.Kind != ""
	return o.Status >= http.StatusBadRequest && !isAnswer
}

// isDiscoveryAnswer reports whether a step tells a client that an API group or version does not exist. Clients ask that to
// find out whether an optional CRD is installed. step may be nil.
func isDiscoveryAnswer(step *engine.Step) bool {
	groupVersion, isBelowGroups := strings.CutPrefix(strings.TrimSuffix(pathOf(step), "/"), "/apis/")
	return isBelowGroups && strings.Count(groupVersion, "/") <= 1 && step.Status() == http.StatusNotFound
}

// failingKey returns the key of FailureReport.failingKey, or nil.
func (q *inquiry) failingKey() *suspect {
	i := slices.IndexFunc(q.keys, func(s *suspect) bool { return s.outcome.Error != "" })
	if i < 0 {
		return nil
	}
	return q.keys[i]
}

// closestRefusal returns the last of the refusals with the strongest tie, or nil if none has a tie.
func (q *inquiry) closestRefusal(refusals []*suite.Operation) (closest *suite.Operation, strongest tie) {
	testsKeys := q.testsKeys()
	for _, o := range refusals {
		strength := q.tieOf(o, testsKeys)
		if strength != noTie && strength >= strongest {
			closest = o
			strongest = strength
		}
	}
	return closest, strongest
}

func (q *inquiry) tieOf(o *suite.Operation, testsKeys map[string]bool) tie {
	step := q.stepOf(o)
	failing := q.failingKey()
	if failing != nil {
		last, _ := lastFinished(failing.Key)
		if o.At > last.End {
			return noTie
		}
		if reason := reasonOf(step); reason != "" && strings.Contains(failing.outcome.Error, reason) {
			return quotedByError
		}
	}
	if isDiscoveryAnswer(step) {
		if failing != nil && q.isInLastReconcile(o, failing) {
			return inLastReconcile
		}
		return noTie
	}
	_, key, _ := strings.Cut(o.Worker, " ")
	namespace, _, _ := strings.Cut(key, "/")
	isOfKey := slices.ContainsFunc(q.keys, func(s *suspect) bool { return q.isInLastReconcile(o, s) })
	switch {
	case isOfKey, slices.Contains(q.lastCall, o):
		return inLastReconcile
	case o.Status == http.StatusConflict: // sound controllers get conflicts all the time
		return noTie
	case testsKeys[key], testsKeys[namespace], testsKeys[o.Object.Key()], testsKeys[o.Object.Namespace]:
		return concernsTest
	case failing != nil:
		return precedesError
	}
	return noTie
}

// isInLastReconcile reports whether an operation belongs to a key's last finished reconcile, or to the one that is running.
func (r *record) isInLastReconcile(o *suite.Operation, s *suspect) bool {
	last, _ := lastFinished(s.Key)
	return o.Worker == workerOf(s.Key) && o.Raised >= last.Start
}

// testsKeys returns the keys of the objects that the test has asked for, and their namespaces if the suite has created those.
// All tests share a namespace such as default.
func (r *record) testsKeys() map[string]bool {
	keys := map[string]bool{}
	namespaces := map[string]bool{}
	for _, o := range filter(r.operations, isTestsOwn) {
		keys[o.Object.Key()] = o.Object.Name != ""
		namespaces[o.Object.Namespace] = true
	}
	for _, w := range r.writes {
		isNewNamespace := w.Ref.Kind == "Namespace" && w.Type == engine.Added && w.byTest()
		if isNewNamespace && namespaces[w.Ref.Name] {
			keys[w.Ref.Name] = true
		}
	}
	return keys
}

// earlierRefusal returns the last request for no resource that was refused to a controller before the test, and that has not
// succeeded since. A controller may probe once when it starts, and keep the result. The result is nil if there is none.
func (r *record) earlierRefusal() *Refusal {
	isServed := map[string]bool{}
	for i := range slices.Backward(r.steps) {
		step := &r.steps[i]
		path := pathOf(step)
		if path == "" || step.Point.Process != wire.ActorController || isDiscoveryAnswer(step) {
			continue
		}
		if step.Status() < http.StatusBadRequest {
			isServed[path] = true
		} else if !isServed[path] && step.At < r.test.Start {
			return &Refusal{APIAccess: r.accessOfStep(step), OnlyPrecedes: true}
		}
	}
	return nil
}
