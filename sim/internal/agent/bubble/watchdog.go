package bubble

import (
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/goroutine"
	"github.com/vmreplay/vmreplay/sim/internal/agent/self"
	"github.com/vmreplay/vmreplay/sim/internal/agent/watchdog"
)

func (r *run) Progress() uint64 { return r.turns.Load() }

func (r *run) CPUUsed() time.Duration { return watchdog.CPUTime() }

// Programs counts nothing outside a child, where the process's children are other runs.
func (r *run) Programs() watchdog.ProgramUse {
	if !self.IsChild() {
		return watchdog.ProgramUse{}
	}
	return watchdog.ProgramsOf(os.Getpid())
}

func (r *run) Limit() time.Duration { return r.options.StuckTimeout() }

func (r *run) Stuck(limit time.Duration, program string) {
	// The engine itself may be hung, and then its state must not be read.
	if !r.deciding.TryLock() {
		if r.options.engineIsRemote {
			return // the coordinator has its own watchdog
		}
		watchdog.ReportHang(r.hung, limit, watchdog.EngineHangs+"\n"+strings.Join(goroutine.BubbleStacks(r.bubble.Load()), "\n\n"))
		return
	}
	r.abandoned = true
	r.deciding.Unlock()
	if parent, ok := r.engine.(heartbeater); ok { // the stacks of many goroutines take longer than the parent's watchdogGrace
		parent.heartbeat()
	}
	text := watchdog.Diagnose(goroutine.BubbleStacks(r.bubble.Load()))
	if program != "" {
		text = fmt.Sprintf("the program %s, which the controller started, has used more than %v of CPU time; %s", program, watchdog.MaxProgramCPU, text)
	}
	watchdog.ReportHang(r.hung, limit, text)
}
