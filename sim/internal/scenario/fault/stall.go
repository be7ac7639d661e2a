package fault

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

const (
	// LongestLag is how late a watch event can be on a connection that recovers. client-go gives up a connection after 30 seconds
	// without a frame, and 15 seconds for the answer to a ping.
	LongestLag = 45 * time.Second
	// CacheTimeout is just below the five minutes after which the controllers of Kubernetes stop waiting for their cache.
	CacheTimeout = 290 * time.Second
	// LongestStall is how long a dead watch can go unnoticed, as behind a proxy that answers the pings. It is just above the ten
	// minutes of the longest watch that client-go asks for.
	LongestStall = 11 * time.Minute
)

// Stall returns the fault of a watch whose connection dies before the event at a decision point. The client notices after the
// given time and relists, so it sees only the result of the events that it has missed.
func Stall(point string, length time.Duration) engine.Fault {
	return engine.Fault{Point: point, Delay: length, Effect: Gone}
}

// IsStall reports whether a fault is one that Stall returns.
func IsStall(f engine.Fault) bool { return f.Effect == Gone && f.Delay > 0 }

// shorterStalls returns the simpler forms of a stall that still relist, the weakest first.
func shorterStalls(f engine.Fault) []engine.Fault {
	all := []engine.Fault{{Point: f.Point, Effect: Gone}}
	for _, length := range shorter(f.Delay) {
		if length > LongestLag {
			all = append(all, Stall(f.Point, length))
		}
	}
	return all
}
