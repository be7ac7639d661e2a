package behaviour

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// A RequestType is a type of API request. Each needs its own permission.
type RequestType struct{ Verb, Kind, Subresource string }

func (r RequestType) String() string {
	return strings.TrimSuffix(r.Verb+" "+r.Kind+"/"+r.Subresource, "/")
}

// Requests counts API requests by type.
type Requests map[RequestType]int

// Add counts the requests of a run. Those before its compared steps count too, because an informer may start with the process
// or at its first use.
func (all Requests) Add(r *Observation) {
	for i := range r.to() {
		if request, is := r.requestOf(&r.Trace.Steps[i]); is {
			all[request]++
		}
	}
}

// Without returns the sorted types of requests that other lacks.
func (all Requests) Without(other Requests) []RequestType {
	return slices.DeleteFunc(all.sorted(), func(r RequestType) bool { return other[r] > 0 })
}

func (all Requests) sorted() []RequestType {
	return slices.SortedFunc(maps.Keys(all), func(a, b RequestType) int {
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.String(), b.String()))
	})
}

var (
	// slowdown is the tolerance of the time to converge.
	slowdown = tolerance{int64(time.Second), 1.25}
	// repetitions is the tolerance of a number of requests. How often a status is written depends on the timing of events.
	repetitions = tolerance{3, 1.5}
	// presence is the tolerance of a request that one side never sends.
	presence = tolerance{1, 1}
)

// compareTimes compares how long the cluster takes to converge after each action.
func (p *pair) compareTimes() {
	old, now := p.sides[base], p.sides[head]
	for i := range p.common {
		before, after := old.convergence(i), now.convergence(i)
		if !old.phases[i].end.isIdle || !now.phases[i].end.isIdle || !slowdown.separates(int64(before), int64(after)) {
			continue
		}
		subject := "after the start"
		if i > 0 {
			_, action := now.action(i - 1)
			subject = "after the user's " + action
		}
		text := func(d time.Duration) string {
			return "converges in " + syntax.ShortDuration(d.Round(10*time.Millisecond))
		}
		d := described(Time, subject, [2]string{text(before), text(after)})
		d.Key, d.At = fmt.Sprint(Time, ": slower ", after > before), now.phases[i].end.at
		d.amounts = &amounts{[2]int64{int64(before), int64(after)}, slowdown}
		limit := ((before + after) / 2).Round(100 * time.Millisecond)
		if i == len(now.phases)-1 && after < before && now.isQuietAfter(now.phases[i].start+limit) {
			d.pin = fixed(map[string]any{"settles": syntax.ShortDuration(limit)})
		}
		p.add(strconv.Itoa(i), d)
	}
}

// convergence returns how long after the start of a phase the last object changes in more than a timestamp.
func (r *recording) convergence(i int) time.Duration {
	for _, step := range slices.Backward(r.Trace.Steps[r.phases[i].from:r.phases[i].end.step]) {
		if slices.ContainsFunc(step.Changes, func(c engine.Change) bool {
			return isLasting(c) && state.Fingerprint(c.Before) != state.Fingerprint(c.After)
		}) {
			return step.At - r.phases[i].start
		}
	}
	return 0
}

func (r *recording) isQuietAfter(at time.Duration) bool {
	return !slices.ContainsFunc(r.Trace.Steps, func(s engine.Step) bool { return s.At > at && slices.ContainsFunc(s.Changes, isLasting) })
}

// compareRequests compares how often each type of request is sent.
func (p *pair) compareRequests() {
	// sent has all requests, and certain those that are evidence and have not lost a race.
	sent, certain, types := [2]Requests{{}, {}}, [2]Requests{{}, {}}, Requests{}
	for side, r := range p.sides {
		for i := r.From; i < r.to(); i++ {
			s := &r.Trace.Steps[i]
			request, is := r.requestOf(s)
			if !is || request.Kind == "Lease" || request.Kind == "Event" || request.Verb == "watch" || p.isWaived(request.Kind, "") {
				continue
			}
			if sent[side][request]++; p.isEvidence(side, i) && !hasLostRace(s) {
				certain[side][request]++
				types[request]++
			}
		}
	}
	for _, request := range types.sorted() {
		more, within := base, repetitions
		if sent[head][request] > sent[base][request] {
			more = head
		}
		var counts [2]int64
		if counts[more], counts[1-more] = int64(certain[more][request]), int64(sent[1-more][request]); counts[1-more] == 0 {
			within = presence
		}
		if counts[more] < counts[1-more] || !within.separates(counts[base], counts[head]) {
			continue
		}
		d := described(APIRequests, "the request "+request.String(), [2]string{times(sent[base][request]), times(sent[head][request])})
		d.amounts, d.Incidental = &amounts{counts, within}, !engine.IsWrite(request.Verb)
		d.pin = p.pinNoRequest(request)
		p.add(fmt.Sprint(request, " ", more, " ", within == presence), d)
	}
}

// requestOf returns the type of a step's request, if the step is a request of the operator.
func (r *Observation) requestOf(s *engine.Step) (_ RequestType, is bool) {
	p := s.Point
	if is = r.isOperator(p.Process) && p.Kind != ""; p.Verb == "list" || p.Verb == "watch" {
		return RequestType{Verb: p.Verb, Kind: p.Kind}, is
	}
	return RequestType{p.Verb, p.Kind, p.Detail}, is && (engine.IsWrite(p.Verb) || p.Verb == "get")
}
