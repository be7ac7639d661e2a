package fault

import (
	"reflect"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// Means describes what a fault corresponds to in a real cluster.
func Means(f engine.Fault) string {
	if IsStall(f) {
		return "a watch whose connection dies unnoticed, as behind a proxy or a load balancer, until the client relists"
	}
	for _, s := range faultTypes {
		if f.Effect != nil && s.of == reflect.TypeOf(f.Effect) {
			return s.Means
		}
	}
	late := f.Delay
	switch {
	case f.Process() == engine.User:
		return "a user who acts at a different time"
	case f.Verb() != engine.VerbDeliver:
		return "a request or a reaction that takes longer, as on a busy server"
	case late <= 5*time.Second:
		return "a slightly late watch event, as on any busy API server or controller"
	case late <= LongestLag:
		return "a watch that stalls for seconds, as when an API server restarts or the network drops packets"
	}
	return "a watch that stalls for longer than a dead connection lasts, as when the API server's watch cache is stuck: that is rare"
}

// Shorter returns the longest delay below the fault's that shrinking tried without reproducing the
// failure, or 0 if there is none.
func Shorter(f engine.Fault) time.Duration {
	all := shorter(f.Delay)
	if f.Effect != nil || len(all) == 0 {
		return 0
	}
	return all[len(all)-1]
}
