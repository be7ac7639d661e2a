package event

import (
	"fmt"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// A timedWorld is a World in which an action can continue after its first step. The simulator's
// World is one.
type timedWorld interface {
	World
	// Object returns the current object with a key, or nil.
	Object(kind, key string) map[string]any
	// After schedules do as a further step after the delay. The step is attributed to the user
	// unless p names a process. An error becomes the step's outcome, and does not fail the run.
	After(p engine.Point, delay time.Duration, do func() error)
}

// extended converts w to T, an interface that extends World. Methods cannot be added to World
// itself, because users may implement it.
func extended[T World](w World) (T, error) {
	more, ok := w.(T)
	if !ok {
		return more, fmt.Errorf("this event needs the simulator's World, found a %T", w)
	}
	return more, nil
}
