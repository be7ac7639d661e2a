package world

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/lockstep"
)

// An Exit describes a process that panicked, or that exited on its own and did not recover.
type Exit struct {
	// Process is the name of the process. A panic that could have come from several processes names them
	// all: "a or b".
	Process string
	// Panicked is true if the process failed the no-panic check: it panicked or ended its operating system
	// process. It is false if it failed no-exit by returning.
	Panicked bool
	// At is the time of the panic, or of the first of the consecutive exits.
	At time.Duration
	// Reason is the error that the process returned, or the whole text of the panic.
	Reason string
	// Value and Stack are the panic value and the goroutine dump. They are empty after os.Exit.
	Value, Stack string
	// Count is the number of consecutive exits, and Last is the time of the last one.
	Count int
	Last  time.Duration
	// LastWords is the last line that the process logged before its first exit, or "".
	LastWords string
}

// Summary returns the first line of the failed check's message.
func (e Exit) Summary() string {
	line, _, _ := strings.Cut(e.message(), "\n")
	return line
}

// message returns the failed check's message. Its first line is hashed into the IDs of findings,
// and must not change.
func (e Exit) message() string {
	if e.Panicked {
		return fmt.Sprintf("%s panicked: %s", e.Process, e.Reason)
	}
	text := fmt.Sprintf("%s ended by itself at %v: %s", e.Process, e.At, cmp.Or(e.Reason, "no error"))
	if e.Count >= crashLoopExits {
		text += fmt.Sprintf("\nit exited again after every restart: %d more times, the last at %v", e.Count-1, e.Last)
	}
	if e.LastWords != "" {
		text += "\nits last log line: " + e.LastWords
	}
	return text
}

// exitMessages joins the messages of either the panics or the other exits.
func exitMessages(exits []Exit, panicked bool) string {
	var messages []string
	for _, e := range exits {
		if e.Panicked == panicked {
			messages = append(messages, e.message())
		}
	}
	return strings.Join(messages, "\n")
}

// lastWords returns the last line that a process has logged so far, or "".
func (w *World) lastWords(process string) string {
	for _, n := range slices.Backward(w.Engine.Trace().Notes) {
		if n.Process == process && n.Source == lockstep.SourceLog {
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
func panicExit(stop engine.Stop, at time.Duration) Exit {
	e := Exit{Process: stop.Point.Process, Panicked: true, At: at, Reason: stop.Text, Count: 1, Last: at}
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
func (w *World) exits() []Exit {
	var all []Exit
	end := w.Engine.Trace().End
	if stop := w.Engine.Stopped(); stop.Cause == engine.StopPanic {
		all = append(all, panicExit(stop, end))
	}
	for _, process := range slices.Sorted(maps.Keys(w.exitHistories)) {
		e := w.exitHistories[process]
		recovered := e.restartDelay > 0 && end-e.last > e.restartDelay
		if e.count >= crashLoopExits || e.count > 0 && !recovered {
			exit := e.first
			exit.Count, exit.Last = e.count, e.last
			all = append(all, exit)
		}
	}
	return all
}
