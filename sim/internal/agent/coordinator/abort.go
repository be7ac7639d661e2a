package coordinator

import (
	"errors"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// errAborted ends a run when Options.Abort is closed.
var errAborted = errors.New("the run was abandoned, because the command was stopped")

// abortPatience is how long an aborted run waits for a frame of a child before it kills the child.
const abortPatience = 100 * time.Millisecond

// awaitAbort waits for the report of an aborted run. The coordinator notices the abort at the next frame, but a child
// in a busy loop sends none, so that child is killed from here.
func (c *coordinator) awaitAbort(ended <-chan protocol.Report) (_ protocol.Report, engineEnded bool) {
	ticker := time.NewTicker(abortPatience)
	defer ticker.Stop()
	for {
		select {
		case report := <-ended:
			return report, true
		case <-c.hung:
			return protocol.Report{Hung: errAborted.Error(), Aborted: true}, false
		case <-ticker.C:
			if s := c.awaited.Load(); s != nil && s.child != nil {
				_ = s.child.process.Kill() // fails if the child has exited
			}
		}
	}
}
