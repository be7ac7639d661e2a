package behaviour

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/story/check"
)

// A Request is a type of API request. Each needs its own permission.
type Request struct{ Verb, Kind, Subresource string }

func (r Request) String() string {
	return strings.TrimSuffix(r.Verb+" "+r.Kind+"/"+r.Subresource, "/")
}

// Requests counts API requests by type.
type Requests map[Request]int

// Add counts the requests that the processes of a run send from the given time on. Lists and watches always
// count, because an informer may start with the process or at its first use.
func (all Requests) Add(r *Run, from time.Duration) {
	for i := range r.Trace.Steps {
		step := &r.Trace.Steps[i]
		p := step.Point
		if !slices.Contains(r.Processes, p.Process) || p.Kind == "" {
			continue
		}
		if p.Verb == "list" || p.Verb == "watch" {
			all[Request{Verb: p.Verb, Kind: p.Kind}]++
		} else if step.At >= from && (engine.IsWrite(p.Verb) || p.Verb == "get") {
			all[Request{p.Verb, p.Kind, p.Detail}]++
		}
	}
}

// Without returns the sorted types of requests that other lacks.
func (all Requests) Without(other Requests) []Request {
	return slices.DeleteFunc(all.sorted(), func(r Request) bool { return other[r] > 0 })
}

func (all Requests) sorted() []Request {
	return slices.SortedFunc(maps.Keys(all), func(a, b Request) int {
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.String(), b.String()))
	})
}

// An Effort is a change in what it takes to handle one input.
type Effort struct {
	Requests []Count
	// Before and After are the times to converge. Both are 0 if they are alike.
	Before, After time.Duration
}

// A Count is how often each revision sends a type of request.
type Count struct {
	Request
	Before, After int
}

// A time to converge has changed if it differs by minSlowdown and by a factor of slowdownFactor. A number of
// requests has changed if it differs by a factor of requestFactor: how often a status is written depends on
// the timing of events.
const (
	minSlowdown    = time.Second
	slowdownFactor = 1.25
	requestFactor  = 1.25
)

// CompareEffort compares runs of one input with several seeds, from the time at which the input begins. It
// reports only what differs between every run of base and every run of head.
func CompareEffort(base, head []*Run, from time.Duration) (e Effort) {
	types := Requests{}
	measure := func(runs []*Run) (counts []Requests, times []time.Duration) {
		for _, r := range runs {
			count := Requests{}
			count.Add(r, from)
			maps.Copy(types, count)
			counts, times = append(counts, count), append(times, r.converged(from))
		}
		return counts, times
	}
	countsBefore, timesBefore := measure(base)
	countsAfter, timesAfter := measure(head)
	for _, r := range types.sorted() {
		of := func(counts []Requests) (all []int) {
			for _, c := range counts {
				all = append(all, c[r])
			}
			return all
		}
		if before, after := of(countsBefore), of(countsAfter); r.Kind != "Lease" && apart(before, after, 1, requestFactor) {
			e.Requests = append(e.Requests, Count{r, before[0], after[0]})
		}
	}
	if apart(timesBefore, timesAfter, minSlowdown, slowdownFactor) {
		e.Before, e.After = timesBefore[0], timesAfter[0]
	}
	return e
}

// apart reports whether all values of one list exceed all of the other, by a gap and by a factor.
func apart[T int | time.Duration](a, b []T, gap T, factor float64) bool {
	exceeds := func(high, low T) bool { return high-low >= gap && float64(high) >= factor*float64(low) }
	return exceeds(slices.Min(a), slices.Max(b)) || exceeds(slices.Min(b), slices.Max(a))
}

// converged returns how long after from the last object changes, apart from heartbeats.
func (r *Run) converged(from time.Duration) time.Duration {
	for _, step := range slices.Backward(r.Trace.Steps) {
		if slices.ContainsFunc(step.Changes, func(c engine.Change) bool { return c.After == nil || !check.Heartbeat(c.Ref, c.After.Content()) }) {
			return max(step.At-from, 0)
		}
	}
	return 0
}

// Created returns the time at which an object is first written, or the end of the run.
func (r *Run) Created(ref engine.Ref) time.Duration {
	for _, step := range r.Trace.Steps {
		if slices.ContainsFunc(step.Changes, func(c engine.Change) bool { return c.Ref == ref }) {
			return step.At
		}
	}
	return r.Trace.End
}
