package recorder

import (
	"net/http"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A write is retried without back-off if it fails minFailures times in a row, with no pause of backOffGap. client-go's
// default back-off exceeds that pause at the fourth retry.
const (
	minFailures = 20
	backOffGap  = 25 * time.Millisecond
)

// retryWatch finds the lines at which a controller retries a failed write without back-off.
type retryWatch struct {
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

func (w *retryWatch) observe(o *suite.Operation) {
	if !o.MayFail() || len(o.Stack) == 0 || o.Object.Name == "" { // creates without a name may be for different objects
		return
	}
	key := attempt{o.Origin, o.Object}
	isGone := o.Status == http.StatusNotFound && o.Point.Verb != "create"
	isExpected := o.Status == http.StatusConflict || isGone // from a stale cache
	if o.Status < http.StatusBadRequest || isExpected {
		delete(w.streaks, key)
		return
	}
	s := w.streaks[key]
	if o.At-s.last >= backOffGap {
		s.length = 0
	}
	w.streaks[key] = streak{s.length + 1, o.At}
	if s.length+1 == minFailures && !slices.Contains(w.places, o.Stack[0]) {
		w.places = append(w.places, o.Stack[0])
	}
}
