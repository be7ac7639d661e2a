package simulator

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// lastWords returns the last line that a process has logged so far, or "".
func (w *SimulatedCluster) lastWords(process string) string {
	for _, n := range slices.Backward(w.Engine.Trace().Notes) {
		if n.Process == process && n.Source == protocol.SourceLog {
			return n.Text
		}
	}
	return ""
}

// These match the Go runtime's crash output.
var (
	panicLine     = regexp.MustCompile(`(?m)^\s*(?:panic|fatal error): (.*)$`)
	goroutineLine = regexp.MustCompile(`(?m)^goroutine \d+ .*:$`)
)

// panicExit describes the panic that stopped a run. Its text is either a recovered value followed by a
// stack, or the last output of a child process.
func panicExit(stop engine.Stop, at time.Duration) run.Exit {
	e := run.Exit{Process: stop.Point.Process, Panicked: true, At: at, Reason: stop.Text, Count: 1, Last: at}
	head := stop.Text
	if found := goroutineLine.FindStringIndex(head); found != nil {
		head, e.Stack = head[:found[0]], head[found[0]:]
		e.Value = strings.TrimSpace(head)
	}
	if found := panicLine.FindStringSubmatch(head); found != nil {
		e.Value = found[1]
	}
	return e
}

// exits returns the process that panicked, if any, and those that exited and did not recover.
func (w *SimulatedCluster) exits() []run.Exit {
	var all []run.Exit
	end := w.Engine.Trace().End
	if stop := w.Engine.Stopped(); stop.Cause == engine.StopPanic {
		all = append(all, panicExit(stop, end))
	}
	for _, process := range slices.Sorted(maps.Keys(w.exitHistories)) {
		e := w.exitHistories[process]
		recovered := e.restartDelay > 0 && end-e.last > e.restartDelay
		if e.count >= run.CrashLoopExits || e.count > 0 && !recovered {
			exit := e.first
			exit.Count, exit.Last = e.count, e.last
			all = append(all, exit)
		}
	}
	return all
}
