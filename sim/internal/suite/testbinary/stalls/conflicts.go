package stalls

import (
	"slices"
	"unsafe"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

const (
	// maxObjects bounds the locks and channels that a survey of one test keeps alive.
	maxObjects = 50_000
	// maxRivals bounds the lines with which one place has conflicts.
	maxRivals = 8
	// maxMidways bounds wire.SurveyedPlace.Midways.
	maxMidways = 4
)

// conflicts finds the operations of a test that use one lock or channel without an order between them. The methods of a
// nil *conflicts do nothing.
type conflicts struct {
	order *syncOrder
	// users has the address of a lock or channel as its key.
	users map[uintptr]*objectUsers
	// now is the epoch of the operation that observe has seen last.
	now epoch
	// callStart is the first visit within the call of a library that the last visit belongs to, or else that last visit.
	callStart visit
}

type objectUsers struct {
	// object is kept alive, so that no other object gets its address at a time that the garbage collector chooses.
	object unsafe.Pointer
	// latest is the last use, and other the last use by another goroutine than that of latest.
	latest, other orderedVisit
}

type orderedVisit struct {
	visit
	epoch epoch
}

func newConflicts() *conflicts {
	return &conflicts{order: newSyncOrder(), users: map[uintptr]*objectUsers{}}
}

// observe takes every operation of the test, also one without a place. object may be nil.
func (c *conflicts) observe(verb wire.SyncVerb, object unsafe.Pointer) {
	if c == nil {
		return
	}
	isNew := object != nil && c.users[uintptr(object)] == nil
	if isNew && len(c.users) >= maxObjects {
		return
	}
	if isNew {
		c.users[uintptr(object)] = &objectUsers{object: object}
	}
	c.now = c.order.observe(verb, uintptr(object))
}

// spotOf takes each visit, after observe has seen its operation.
func (c *conflicts) spotOf(v visit) wire.StallSpot {
	start := c.callStart
	isInSameCall := start.goroutine == v.goroutine && !v.use.IsOwn && start.use != v.use && start.use.Line == v.use.Line
	if !isInSameCall {
		c.callStart = v
	}
	return wire.StallSpot{N: v.n, At: v.at, Goroutine: c.now.index}
}

// touch takes the visit of the operation that observe has seen last.
func (c *conflicts) touch(v visit, object unsafe.Pointer) {
	if c == nil || c.users[uintptr(object)] == nil {
		return
	}
	users := c.users[uintptr(object)]
	isMidway := users.latest.goroutine == v.goroutine
	if !isMidway {
		users.other = users.latest
	}
	users.latest = orderedVisit{v, c.now}
	first := users.other
	if first.use == nil || commute(first.use.Verb, v.use.Verb) || c.order.precedesCaller(first.epoch) {
		return
	}
	conflict := wire.Conflict{
		StallSpot:      wire.StallSpot{N: first.n, At: first.at, Goroutine: first.epoch.index},
		Gap:            v.at - first.at,
		Rival:          v.use.Line,
		RivalIsOwn:     len(v.use.Stack) > 0,
		RivalGoroutine: c.now.index,
		RivalPoint:     wire.SyncPoint{Name: c.callStart.use.Name, N: c.callStart.n},
	}
	first.use.addConflict(conflict)
	if isMidway && conflict.Gap == 0 {
		first.use.addMidway(conflict, v.use.id)
	}
}

// commute reports whether the order of two operations on one object seldom matters. Two selects mostly share only a
// channel that tells both to stop.
func commute(a, b wire.SyncVerb) bool {
	return a == b && (a == wire.SyncSelect || a == wire.SyncSignal)
}

// addConflict keeps the first conflict with each line, and the last one.
func (use *placeUse) addConflict(c wire.Conflict) {
	var same []int
	for i, known := range use.conflicts {
		if known.Rival == c.Rival {
			same = append(same, i)
		}
	}
	switch {
	case len(same) > 0 && use.conflicts[same[len(same)-1]].N == c.N:
	case len(same) > 1:
		use.conflicts[same[1]] = c
	case len(use.conflicts) < 2*maxRivals:
		use.conflicts = append(use.conflicts, c)
	}
}

func (use *placeUse) addMidway(c wire.Conflict, rivalPlace int) {
	if len(use.midways) < maxMidways && !slices.Contains(use.midwayPlaces, rivalPlace) {
		use.midways = append(use.midways, c)
		use.midwayPlaces = append(use.midwayPlaces, rivalPlace)
	}
}
