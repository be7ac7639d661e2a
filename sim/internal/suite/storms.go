package suite

import (
	"net/http"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// A write is retried without back-off if it fails stormLength times in a row, with no pause of stormGap. client-go's
// default back-off exceeds that pause at the fourth retry.
const (
	stormLength = 20
	stormGap    = 25 * time.Millisecond
)

// storms finds the lines at which a controller retries a failed write without back-off.
type storms struct {
	streaks map[attempt]streak
	places  []wire.StackLine
}

type attempt struct {
	origin *wire.Origin
	object engine.Ref
}

type streak struct {
	length int
	last   time.Duration
}

func (all *storms) observe(o *Operation) {
	if !o.MayFail() || len(o.Stack) == 0 || o.Object.Name == "" { // creates without a name may be for different objects
		return
	}
	key := attempt{o.Origin, o.Object}
	isExpected := o.Status == http.StatusConflict || o.Status == http.StatusNotFound && o.Point.Verb != "create" // from a stale cache
	if o.Status < http.StatusBadRequest || isExpected {
		delete(all.streaks, key)
		return
	}
	s := all.streaks[key]
	if o.At-s.last >= stormGap {
		s.length = 0
	}
	all.streaks[key] = streak{s.length + 1, o.At}
	if s.length+1 == stormLength && !slices.Contains(all.places, o.Stack[0]) {
		all.places = append(all.places, o.Stack[0])
	}
}
