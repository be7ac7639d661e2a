package behaviour

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// A reconcile is one turn of a key, and what the operator has asked its queue for.
type reconcile struct {
	// step is the last step before the reconcile's end.
	step      int
	isRetried bool
	delay     time.Duration
}

// delays is the tolerance of a requeue. A delay until some deadline varies with the time of the reconcile.
var delays = tolerance{int64(50 * time.Millisecond), 1.1}

// reconciles groups the reconciles by their key, and by the request that has failed in them. Whether a write conflicts depends on
// the timing, but what the operator then does is its behaviour. The name of the queue is left out, because it is only a label.
// pending says for each key whether some queue's last reconcile has requeued it.
func (r *recording) reconciles() (all map[string][]reconcile, pending map[string]bool) {
	type turn struct {
		reconcile
		get     *engine.Note
		subject string
	}
	all, pending = map[string][]reconcile{}, map[string]bool{}
	open, last := map[[3]string]*turn{}, map[[3]string]*turn{}
	for i := range r.Trace.Notes {
		n := &r.Trace.Notes[i]
		key := [3]string{n.Process, n.Source, n.Key}
		switch t := open[key]; {
		case n.After < r.From || n.After > r.to() || !r.isOperator(n.Process):
		case n.Op == protocol.QueueGet:
			open[key] = &turn{get: n}
		case t == nil || n.Worker != t.get.Worker && n.Op != protocol.QueueDone: // an event handler may add the key meanwhile
		case n.Op == protocol.QueueRateLimited:
			t.isRetried = true
		case n.Op == protocol.QueueAddAfter:
			t.delay, _ = time.ParseDuration(n.Text) // the queue has formatted it
		case n.Op == protocol.QueueDone:
			t.step, t.subject = n.After-1, "the key "+state.Role(r.aliases.apply(strings.TrimPrefix(n.Key, "/")))
			subject := t.subject + r.failureIn(t.get, n.After)
			all[subject], last[key] = append(all[subject], t.reconcile), t
			delete(open, key)
		}
	}
	for _, t := range last {
		pending[t.subject] = pending[t.subject] || t.isRetried || t.delay > 0
	}
	return all, pending
}

// failureIn describes the last request that has failed for a reconcile, or returns "". That a read finds nothing is an answer.
func (r *recording) failureIn(get *engine.Note, to int) string {
	for i := to - 1; i >= get.After; i-- {
		s := &r.Trace.Steps[i]
		isAnswer := s.Status() == http.StatusNotFound && (s.Point.Verb == "get" || s.Point.Verb == "delete")
		if s.Point.Process == get.Process && s.Worker == get.Worker && s.Failed() && !isAnswer {
			return fmt.Sprintf(", when %s %s ends with %s", s.Point.Verb, state.Blur(r.aliases.apply(s.Point.Kind)), s.Outcome)
		}
	}
	return ""
}

func (p *pair) compareRequeues() {
	var all [2]map[string][]reconcile
	var pending [2]map[string]bool
	for side, r := range p.sides {
		all[side], pending[side] = r.reconciles()
	}
	before := len(p.found)
	for _, subject := range keysOf(all) {
		if both := [2][]reconcile{all[base][subject], all[head][subject]}; len(both[base]) > 0 && len(both[head]) > 0 {
			p.compareResults(subject, both)
		}
	}
	if len(p.found) > before || !p.isAligned || !p.sides[base].end().isSettled || !p.sides[head].end().isSettled {
		return
	}
	for _, subject := range sets.List(sets.KeySet(pending[base]).Intersection(sets.KeySet(pending[head]))) {
		if old, now := pending[base][subject], pending[head][subject]; old != now {
			text := map[bool]string{true: "is still requeued at the end", false: "is dropped from the queue"}
			p.add(subject+" "+text[now], described(Requeues, subject, [2]string{text[old], text[now]}))
		}
	}
}

// compareResults reports a retry or a delay that only one side asks for.
func (p *pair) compareResults(subject string, both [2][]reconcile) {
	var own [2]reconcile
	for side, all := range both {
		for _, r := range all {
			isShared := slices.ContainsFunc(both[1-side], func(other reconcile) bool {
				return r.isRetried == other.isRetried && !delays.separates(int64(r.delay), int64(other.delay))
			})
			if !isShared && p.isEvidence(side, r.step) {
				own[side] = reconcile{isRetried: own[side].isRetried || r.isRetried, delay: max(own[side].delay, r.delay)}
			}
		}
	}
	d := described(Requeues, subject, [2]string{describeResults(both[base]), describeResults(both[head])})
	if own[base].isRetried != own[head].isRetried {
		p.add(fmt.Sprint(subject, " retried ", own[head].isRetried), d)
	} else if own[base].delay != own[head].delay {
		d.amounts = &amounts{[2]int64{int64(own[base].delay), int64(own[head].delay)}, delays}
		p.add(subject, d)
	}
}

func describeResults(all []reconcile) string {
	var parts []string
	if slices.ContainsFunc(all, func(r reconcile) bool { return r.isRetried }) {
		parts = append(parts, "is retried with back-off")
	}
	var shown []string
	var last time.Duration
	for _, r := range slices.SortedFunc(slices.Values(all), func(a, b reconcile) int { return cmp.Compare(a.delay, b.delay) }) {
		if r.delay > 0 && (last == 0 || delays.separates(int64(last), int64(r.delay))) {
			last, shown = r.delay, append(shown, syntax.ShortDuration(r.delay.Round(time.Millisecond)))
		}
	}
	if len(shown) > 0 {
		parts = append(parts, "is requeued after "+strings.Join(shown, " or "))
	}
	return cmp.Or(strings.Join(parts, ", and "), "is not requeued")
}
