package coordinator

import (
	"strconv"

	"github.com/vmreplay/vmreplay/sim/internal/agent/bubble"
	"github.com/vmreplay/vmreplay/sim/internal/agent/self"
)

// A launch holds the settings of a run that a child process must have from its start, because
// programs read them once. A child serves only runs with its own launch.
type launch struct {
	streamedLists bool
	replica       int    // Role.Replica, if the child runs a main function
	mode          string // a Mode.Variable that replaces the one of Remote.Command, or ""
}

func launchOf(role Role, mode string, o *bubble.Options) launch {
	as := launch{streamedLists: o.StreamedLists && role.Remote.Seeded}
	if role.Remote.Once {
		as.replica = role.Replica
		as.mode = mode
	}
	return as
}

// env returns the variables that pass the settings to the child.
//
// With the WatchListClient feature, client-go's reflectors collect a streamed list in a Go map, so
// event handlers get the initial objects in map order, which only the patched runtime seeds.
// Without it they list first, as up to client-go 0.34, and get the server's order.
func (as launch) env() (env []string) {
	if !as.streamedLists {
		env = append(env, "KUBE_FEATURE_WatchListClient=false")
	}
	if as.replica > 0 {
		env = append(env, self.EnvReplica+"="+strconv.Itoa(as.replica))
	}
	return env
}
