package faults

import (
	"fmt"
	"hash/fnv"
	"math"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
)

// A survey holds what the run without faults shows about the state at each of its steps.
type survey struct {
	steps      []engine.Step
	notes      []engine.Note
	underTest  map[string]bool
	end        time.Duration // the run lasts at least that long
	situations []situation   // for each step
	// epochEnds holds the time at which each epoch ends. An epoch is a period without a change, a watch event, a
	// call to an external system or a timeline event.
	epochEnds []time.Duration
	owners    owners
}

// A situation is the context of one step.
type situation struct {
	epoch int
	// request is true if the step is a request of a process under test, and does not end its epoch. path is
	// then a hash of the process's requests since its last pause. Equal paths are assumed to mean the same
	// place in the code.
	request bool
	path    uint64
	// beforeCrash and afterCrash number the states that a crash before and after the step leaves behind.
	beforeCrash, afterCrash int
	// unreadUntil is, for a watch event, when its process next does anything but handle that watch's events.
	unreadUntil time.Duration
	// idle reports that the step is a timeline event with nothing else going on around it.
	idle bool
}

// An owner is an object, by its UID, as one process sees it.
type owner struct{ process, uid string }

// owners is the set of the objects whose dependents a process watches.
type owners map[owner]bool

const (
	// pause is the time without a request after which a process is taken to have begun another reconcile.
	pause = time.Second
	// instant is how far apart two crashes may be, and still leave the same state.
	instant = 100 * time.Millisecond
	// lull is how long a cluster must have been without activity to be idle.
	lull = 20 * time.Second
)

// survey examines the run without faults, in time that is linear in its length.
func (p *Player) survey() *survey {
	b := &survey{steps: p.reference.steps, notes: p.reference.notes, underTest: p.underTest, owners: watchedOwners(p.reference.steps)}
	b.end, b.situations = p.Scenario.Until+p.Bound, make([]situation, len(b.steps))
	b.findEpochs()
	b.findCrashStates()
	b.findUnreadEvents()
	b.findIdleEvents()
	return b
}

// isBackground reports whether a step is a bookmark, or is about a Lease or an Event.
func isBackground(s *engine.Step) bool {
	return s.Point.Detail == engine.Bookmark || check.Heartbeat(engine.Ref{Kind: s.Point.Kind}, nil)
}

func (b *survey) findEpochs() {
	type work struct {
		path uint64
		last time.Duration
	}
	working := map[string]work{}
	for i := range b.steps {
		s, at := &b.steps[i], &b.situations[i]
		at.epoch = len(b.epochEnds)
		passive := slices.Contains([]string{engine.VerbDeliver, engine.VerbCall, engine.VerbStart, engine.VerbStop}, s.Point.Verb)
		ends := s.Point.Process == engine.User || !isBackground(s) && (passive || len(s.Changes) > 0)
		if ends {
			b.epochEnds = append(b.epochEnds, s.At)
		}
		if !b.underTest[s.Point.Process] || passive {
			continue
		}
		thread := s.Point.Process
		if s.Point.Kind == "Lease" { // leader election has a goroutine of its own
			thread += " Lease"
		}
		w := working[thread]
		if s.At-w.last >= pause {
			w.path = 0
		}
		sum := fnv.New64a()
		fmt.Fprintln(sum, w.path, s.Point.Name(), s.Outcome)
		working[thread] = work{sum.Sum64(), s.At}
		at.request, at.path = !ends, sum.Sum64()
	}
	b.epochEnds = append(b.epochEnds, math.MaxInt64)
}

// findCrashStates gives a number to each state of the cluster and the external systems. A crashed process
// loses its memory, so two crashes in the same state are equivalent.
func (b *survey) findCrashStates() {
	state, since := 0, time.Duration(0)
	for i := range b.steps {
		s, at := &b.steps[i], &b.situations[i]
		if s.At-since > instant {
			state, since = state+1, s.At
		}
		at.beforeCrash = state
		if len(s.Changes) > 0 && s.Point.Kind != "Event" || s.Point.Verb == engine.VerbCall || s.Point.Process == engine.User {
			state, since = state+1, s.At
		}
		at.afterCrash = state
	}
}

// findUnreadEvents sets unreadUntil. A reconcile may read the cache without making a request, so only processes
// that report their queue operations have unread events.
func (b *survey) findUnreadEvents() {
	for process := range b.underTest {
		isDequeue := func(n engine.Note) bool { return n.Process == process && n.Op == protocol.QueueGet }
		if !slices.ContainsFunc(b.notes, isDequeue) {
			continue
		}
		// next is the time of the process's next activity. If that is an event, watch is its kind, and
		// until is when something else follows.
		next, until, watch, notes := b.end, b.end, "", b.notes
		for i := len(b.steps) - 1; i >= 0; i-- {
			s := &b.steps[i]
			delivered := s.Point.Process == process && cause.IsDelivery(s)
			for ; len(notes) > 0 && notes[len(notes)-1].After > i; notes = notes[:len(notes)-1] {
				if n := notes[len(notes)-1]; isDequeue(n) && (!delivered || n.At > s.At) {
					next, watch = n.At, ""
				}
			}
			switch {
			case delivered:
				if watch != s.Point.Kind {
					until = next
				}
				next = s.At
				watch = s.Point.Kind
				b.situations[i].unreadUntil = until
			case s.Point.Process == engine.User || s.Point.Process == process && !isBackground(s):
				next, watch = s.At, ""
			}
		}
	}
}

// isUnread reports whether step i is a watch event, and its process neither reacts with a request nor has any
// other work until the event arrives with the given delay. Nothing can then read the stale cache.
func (b *survey) isUnread(i int, delay time.Duration) bool {
	return b.steps[i].At+delay+pause < b.situations[i].unreadUntil
}

// findIdleEvents sets idle. Once a process has asked for a delayed requeue, it may reconcile at any time.
func (b *survey) findIdleEvents() {
	timer := slices.IndexFunc(b.notes, func(n engine.Note) bool { return n.Op == protocol.QueueAddAfter && b.underTest[n.Process] })
	last, previous := time.Duration(0), -1
	for i := range b.steps {
		s := &b.steps[i]
		if s.Point.Process == engine.User {
			if previous >= 0 && s.At-b.steps[previous].At < shortShift+recoveryTime {
				b.situations[previous].idle = false
			}
			b.situations[i].idle, previous = s.At-last >= lull && (timer < 0 || b.notes[timer].After > i), i
		}
		if !isBackground(s) {
			last = s.At
		}
	}
}

// lastChangeBefore returns the time of the last change before the given time, other than a heartbeat.
func (b *survey) lastChangeBefore(limit time.Duration) (last time.Duration) {
	for i := 0; i < len(b.steps) && b.steps[i].At < limit; i++ {
		if s := &b.steps[i]; len(s.Changes) > 0 && !cause.IsHeartbeat(s.Changes[0]) {
			last = s.At
		}
	}
	return last
}

// orphans reports whether a step delivers the deletion of an owner without finalizers to a process that
// also watches the owner's dependents. While that event is delayed, the process creates the dependents
// again and the garbage collector deletes them, thousands of times a second.
func (all owners) orphans(s *engine.Step) bool {
	if s.Point.Detail != engine.Deleted {
		return false
	}
	meta := deliveredMeta(s)
	uid, _ := meta["uid"].(string)
	return meta["deletionTimestamp"] == nil && all[owner{s.Point.Process, uid}]
}

func watchedOwners(steps []engine.Step) owners {
	all := owners{}
	for i := range steps {
		if delivered := steps[i].Revision; delivered != nil {
			for _, uid := range jsonobj.OwnerUIDs(delivered.Content()) {
				all[owner{steps[i].Point.Process, uid}] = true
			}
		}
	}
	return all
}

// deliveredMeta returns the metadata of the object that a step delivers, or nil.
func deliveredMeta(s *engine.Step) map[string]any {
	if s.Revision == nil {
		return nil
	}
	return jsonobj.Map(s.Revision.Content(), "metadata")
}
