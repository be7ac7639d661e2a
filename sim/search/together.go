package search

import (
	"iter"
	"net/http"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/story/fault"
)

// together are schedules of many faults of one sort: a run then meets what each of them would meet
// alone. What a process hears late, and what fails of what it writes, take turns.
func (p *Player) together() (all []fault.Schedule) {
	late, failed := p.lateCaches(), p.failedWrites()
	for i := range max(len(late), len(failed)) {
		if i < len(late) {
			all = append(all, late[i])
		}
		if i < len(failed) {
			all = append(all, failed[i])
		}
	}
	return all
}

// telling are the steps of the processes under test from one on, with the turns that each waits: without
// heartbeats, and without those that the story itself disturbs.
func (p *Player) telling(from int) iter.Seq2[*engine.Step, int] {
	distance := p.distances()
	return func(yield func(*engine.Step, int) bool) {
		for i := range p.written.steps[from:] {
			s := &p.written.steps[from+i]
			turns := distance(s)
			if p.under[s.Point.Process] && turns < aside && !p.isWritten(s.Point.String()) && !yield(s, turns) {
				return
			}
		}
	}
}

// mostFailed is how many writes fail in one schedule: each may double how long a queue waits until it
// tries again.
const mostFailed = 8

// failedWrites are schedules in which the writes of the processes under test fail at first: they are
// refused, or it is only their answers that are lost.
func (p *Player) failedWrites() (all []fault.Schedule) {
	var points []string
	for s := range p.telling(p.begun()) {
		if isFirstWrite(s) {
			points = append(points, s.Point.String())
		}
	}
	for some := range slices.Chunk(points, mostFailed) {
		for _, effect := range []engine.Effect{fault.Status(http.StatusInternalServerError), fault.Lost(true)} {
			var s fault.Schedule
			for _, point := range some {
				s = append(s, engine.Fault{Point: point, Effect: effect})
			}
			all = append(all, s)
		}
	}
	return all
}

// inARow is how often one write fails that keeps failing: more often than events happen to wake its key.
const inARow = 6

// lasting are schedules in which one write is refused again and again, as while a webhook is down.
// Who swallows an error gets away with one refusal, for the next event has him try again.
// What is made or deleted comes first: updates are written in every pass, by code that all share.
func (p *Player) lasting() (all []fault.Schedule) {
	var whole, updates []engine.Point
	for s := range p.telling(p.begun()) {
		switch {
		case !isFirstWrite(s):
		case s.Point.Verb == "create" || s.Point.Verb == "delete":
			whole = append(whole, s.Point)
		default:
			updates = append(updates, s.Point)
		}
	}
	for _, point := range append(whole, updates...) {
		var schedule fault.Schedule
		for ; point.N <= inARow && !p.isWritten(point.String()); point.N++ {
			schedule = append(schedule, engine.Fault{Point: point.String(), Effect: fault.Status(http.StatusInternalServerError)})
		}
		all = append(all, schedule)
	}
	return all
}

// begun is the first step of the user, or the end. What processes write before is left alone: who
// fails to start a few times is back too late for the rest.
func (p *Player) begun() int {
	if i := slices.IndexFunc(p.written.steps, func(s engine.Step) bool { return s.Point.Process == engine.User }); i >= 0 {
		return i
	}
	return len(p.written.steps)
}

func isFirstWrite(s *engine.Step) bool {
	return engine.IsWrite(s.Point.Verb) && s.Point.N == 1 && len(s.Changes) > 0
}

// lag is how late all that a cache hears comes: by more than most work takes, and by more than most
// controllers wait before they try again.
const lag = 5 * time.Second

// lateCaches are schedules in which a process hears late of everything of a kind, as by a watch that
// lags. One of them meets what each of its faults would meet alone. First come the kinds of which the
// process hears most of its own writes.
func (p *Player) lateCaches() (all []fault.Schedule) {
	type cache struct {
		name   string
		own    int
		faults fault.Schedule
	}
	var caches []cache
	for s, turns := range p.telling(0) {
		if !isNews(s) {
			continue
		}
		name := threadOf(s.Point)
		at := slices.IndexFunc(caches, func(c cache) bool { return c.name == name })
		if at < 0 {
			at = len(caches)
			caches = append(caches, cache{name: name})
		}
		c := &caches[at]
		c.faults = append(c.faults, engine.Fault{Point: s.Point.String(), Delay: lag})
		if turns < 0 {
			c.own++
		}
	}
	slices.SortStableFunc(caches, func(a, b cache) int { return b.own - a.own })
	for _, c := range caches {
		all = append(all, c.faults)
	}
	return all
}
