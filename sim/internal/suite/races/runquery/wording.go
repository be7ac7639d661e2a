package runquery

import (
	"cmp"
	"fmt"
	"net/http"
	"path"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// SenderOf names the test or the controller that has made an operation.
func SenderOf(o *suite.Operation) string {
	switch {
	case o.ByTest():
		return "the test"
	case o.HandlesEvent:
		return "the map function or predicate of a watch"
	}
	return ControllerNamed(o.Queue)
}

// ObjectOf leaves out the namespace, which most suites generate.
func ObjectOf(o *suite.Operation) string {
	text := strings.TrimSpace(o.Object.Kind + " " + o.Object.Name)
	if o.Point.Detail != "" && !o.IsEvent() {
		return "the " + o.Point.Detail + " of " + text
	}
	return text
}

var verbs = map[string]string{"patch": "patches", "watch": "watches", "deletecollection": "deletes every"}

// SideOf describes an operation of a run. A watch event gets the stack of the write that it reports.
func SideOf(run []*suite.Operation, o *suite.Operation) races.RaceSide {
	switch {
	case o.IsEvent():
		text := "the cache learns that " + ObjectOf(o) + " is " + strings.ToLower(o.Point.Detail)
		if w := WriterOf(run, o); w != nil {
			return races.RaceSide{Text: text + " by " + SenderOf(w), Stack: w.Stack}
		}
		return races.RaceSide{Text: text}
	case o.Point.Verb == suite.VerbRead && o.Object.Name == "":
		return races.RaceSide{Text: SenderOf(o) + " lists " + ObjectOf(o) + " from the cache", Stack: o.Stack}
	case o.Point.Verb == suite.VerbRead:
		return races.RaceSide{Text: SenderOf(o) + " reads " + ObjectOf(o) + " from the cache", Stack: o.Stack}
	}
	text := SenderOf(o) + " " + cmp.Or(verbs[o.Point.Verb], o.Point.Verb+"s") + " " + ObjectOf(o)
	if o.Status >= http.StatusBadRequest {
		text += fmt.Sprintf(" (%d %s)", o.Status, http.StatusText(o.Status))
	}
	return races.RaceSide{Text: text, Stack: o.Stack}
}

// Rounded removes the digits of a duration that do not matter to a reader.
func Rounded(d time.Duration) time.Duration {
	if d >= time.Second {
		return d.Round(100 * time.Millisecond)
	}
	return d.Round(time.Millisecond)
}

// syncActions says what a goroutine does at a point.
var syncActions = map[wire.SyncVerb]string{
	wire.SyncLock:    "takes a lock",
	wire.SyncWait:    "waits for a WaitGroup or Cond",
	wire.SyncSignal:  "signals a WaitGroup or Cond",
	wire.SyncSend:    "sends on a channel",
	wire.SyncReceive: "receives from a channel",
	wire.SyncClose:   "closes a channel",
	wire.SyncSelect:  "enters a select",
	wire.SyncResume:  "goes on after its wait",
	wire.SyncStart:   "begins to run",
	wire.SyncSpawn:   "goes on after a go statement",
	wire.SyncSleep:   "sleeps",
	wire.ReadsClock:  "reads the clock",
}

// GoroutineAt names the goroutine that a stall at a place holds.
func GoroutineAt(p *wire.SyncPlace) string {
	switch {
	case wire.SyncPoint{Name: p.Name}.IsInSetUp():
		return "a new goroutine of the set-up"
	case p.Verb == wire.SyncStart:
		return "a new goroutine"
	case p.OnTest:
		return "the test"
	}
	return "a goroutine"
}

// IsIncidental reports whether a place is a lock of a library such as one for metrics or logs. Such a lock is merely where a
// goroutine can be held, so a finding names the call instead, and not the lock's next user.
func IsIncidental(p *wire.SyncPlace) bool { return p.IsForeign && p.Verb == wire.SyncLock }

// ActionAt says what happens at a place. It has the line only if that is a library's, which no stack shows.
func ActionAt(p *wire.SyncPlace) string {
	action, line := syncActions[p.Verb], p.Site
	if IsIncidental(p) {
		action, line = "calls a library", p.Line
	}
	isOnStack := IsIncidental(p) && len(p.Stack) > 0
	if p.IsOwn || isOnStack || p.Verb == wire.ReadsClock {
		return action
	}
	return fmt.Sprintf("%s in %s (%s:%d)", action, suite.TopFunction(line), path.Base(line.File), line.Line)
}

// SideOfVisit describes what a goroutine of a test does at a point.
func SideOfVisit(test string, v *wire.SyncVisit) races.RaceSide {
	return races.RaceSide{Text: GoroutineAt(&v.SyncPlace) + " " + ActionAt(&v.SyncPlace), Stack: v.Stack, Test: test, Point: v.Point().String()}
}
