package races

import (
	"fmt"
	"path"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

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

// goroutineAt names the goroutine that a stall at a place holds.
func goroutineAt(p *wire.SyncPlace) string {
	switch {
	case p.Verb == wire.SyncStart:
		return "a new goroutine"
	case p.OnTest:
		return "the test"
	}
	return "a goroutine"
}

// isIncidental reports whether a place is a lock of a library such as one for metrics or logs. Such a lock is merely where a
// goroutine can be held, so a finding names the call instead, and not the lock's next user.
func isIncidental(p *wire.SyncPlace) bool { return p.IsForeign && p.Verb == wire.SyncLock }

// actionAt says what happens at a place. It has the line only if that is a library's, which no stack shows.
func actionAt(p *wire.SyncPlace) string {
	action, line := syncActions[p.Verb], p.Site
	if isIncidental(p) {
		action, line = "calls a library", p.Line
	}
	isOnStack := isIncidental(p) && len(p.Stack) > 0
	if p.IsOwn || isOnStack || p.Verb == wire.ReadsClock {
		return action
	}
	return fmt.Sprintf("%s in %s (%s:%d)", action, suite.TopFunction(line), path.Base(line.File), line.Line)
}

func describeStall(s wire.AppliedStall) string {
	text := fmt.Sprintf("%s stalls for %v before it %s", goroutineAt(&s.SyncPlace), s.Delay, actionAt(&s.SyncPlace))
	return Contender{Text: text, Stack: s.Stack[:min(len(s.Stack), 1)]}.String()
}

func sideOfVisit(test string, v *wire.SyncVisit) Contender {
	return Contender{Text: goroutineAt(&v.SyncPlace) + " " + actionAt(&v.SyncPlace), Stack: v.Stack, Test: test, Point: v.Point().String()}
}

// explainStalls completes the race of a schedule with stalls. Many stalls lead to one wrong order, so the failed assertion
// identifies the race.
func explainStalls(a *analysis, r *Race) {
	f := a.failing.Failure
	blamed := blame{lines: []wire.StackLine{f.Place}}
	r.Cause = f.Place
	r.ID = a.search.Suite.identify(r, blamed)

	stalls := a.stalls()
	stall := stalls[len(stalls)-1]
	var test string
	for _, t := range a.result.Tests {
		if len(t.Stalls) > 0 {
			test = t.Name
		}
	}
	late := sideOfVisit(test, &stall.SyncVisit)
	assertion := failedAssertion(r)
	switch {
	case stall.Overtaker != nil && !isIncidental(&stall.SyncPlace):
		r.Sides = []Contender{sideOfVisit(test, stall.Overtaker), late}
	case a.failing.End < stall.At+stall.Delay:
		r.Sides = []Contender{assertion, late}
	default:
		r.Sides = []Contender{late, assertion}
	}
	isCuredByWaiting := r.Class == TestRace && !stallsOnlyTest(stalls)
	if len(stall.Stack) > 0 && !isCuredByWaiting {
		r.Cause = stall.Stack[0]
	}
}
