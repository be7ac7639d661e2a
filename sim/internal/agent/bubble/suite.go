package bubble

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/agent/ipc"
	"github.com/vmreplay/vmreplay/sim/internal/agent/self"
)

// ServeSuite is like Serve, for a process in which no test has begun. newBubble calls its argument in a new bubble.
func ServeSuite(newBubble func(func()), programs map[string]agent.Program) error {
	self.ServesSuite, self.MainStarted = true, true
	inBubble = func(_ *testing.T, f func()) { newBubble(f) }
	return serve(nil, ipc.ConnectToParent(), programs)
}

// ReportProgress tells the watchdogs of this process and of its parent that a program waits in real time on purpose.
func ReportProgress(env *agent.Env) {
	r := agent.HostOf(env).(*process).run
	r.turns.Add(1)
	r.engine.(heartbeater).heartbeat()
}
