package faults

import (
	"slices"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// The variant all retries with a back-off, which grows to minutes during a stall. The variant none drops the key.
func TestAStallBlamesOnlyAControllerThatDoesNotRecover(t *testing.T) {
	for variant, isWrong := range map[string]bool{"all": false, "none": true} {
		p := player(t, variant)
		stalls, isRed := p.generator().stalls(nil), false
		for _, s := range stalls {
			first, again := p.PlayOne(s), p.PlayOne(s)
			if first.Status != "" || first.Hash != again.Hash || len(first.Unapplied) > 0 {
				t.Errorf("%s, %v: expected two equal runs with the stall, found %+v and %+v", variant, s, first, again)
			}
			isRed = isRed || first.Red
		}
		if len(stalls) == 0 || isRed != isWrong {
			t.Errorf("%s: expected some of the %d stalls to fail: %t, found %t", variant, len(stalls), isWrong, isRed)
		}
	}
}

func TestAStallShrinksToTheLengthThatItNeeds(t *testing.T) {
	const point = "ctl: deliver Pod a ADDED #1"
	for name, c := range map[string]struct {
		fails func(engine.Fault) bool
		want  engine.Fault
	}{
		"a late event":          {func(f engine.Fault) bool { return f.Delay >= time.Second }, engine.Fault{Point: point, Delay: time.Second}},
		"a relist":              {func(f engine.Fault) bool { return f.Effect == fault.Gone }, engine.Fault{Point: point, Effect: fault.Gone}},
		"a timer of 90 seconds": {func(f engine.Fault) bool { return f.Delay > 90*time.Second }, fault.Stall(point, 2*time.Minute)},
	} {
		got := Shrink(fault.Schedule{fault.Stall(point, fault.LongestStall)}, func(s fault.Schedule) bool { return slices.ContainsFunc(s, c.fails) })
		if !slices.Equal(got, fault.Schedule{c.want}) {
			t.Errorf("%s: expected %v, found %v", name, c.want, got)
		}
	}
}

func TestAControllerMayStopWaitingForItsCache(t *testing.T) {
	relist := engine.Step{At: fault.LongestStall, Point: engine.Point{Process: "ctl", Verb: engine.VerbDeliver, Kind: "Pod", Object: "a", N: 1}}
	write := func(process string, at time.Duration) engine.Step {
		return engine.Step{At: at, Point: engine.Point{Process: process, Verb: "delete"}, Changes: []engine.Change{{Ref: engine.Ref{Kind: "Pod"}}}}
	}
	atEnd := check.Result{Name: "ready", At: time.Hour}
	for name, c := range map[string]struct {
		steps       []engine.Step
		failed      check.Result
		isExplained bool
	}{
		"it acts after five minutes":      {[]engine.Step{write("ctl", 5*time.Minute), relist}, atEnd, true},
		"it acts after one minute":        {[]engine.Step{write("ctl", time.Minute), relist}, atEnd, false},
		"only a fake acts":                {[]engine.Step{write("kubelet", 5*time.Minute), relist}, atEnd, false},
		"the check has failed before":     {[]engine.Step{write("ctl", 5*time.Minute), relist}, check.Result{Name: "ready", At: time.Minute}, false},
		"its retries use up the steps":    {nil, check.Result{Name: check.HotLoop}, true},
		"it loops after the relist":       {[]engine.Step{relist}, check.Result{Name: check.HotLoop, At: time.Hour}, false},
		"it panics while the watch waits": {nil, check.Result{Name: check.NoPanic}, false},
	} {
		r := &run.Result{Trace: &engine.Trace{Steps: c.steps}}
		if got := stallExplains(fault.Stall(relist.Point.String(), fault.LongestStall), r, &c.failed, map[string]bool{"ctl": true}); got != c.isExplained {
			t.Errorf("%s: expected %t, found %t", name, c.isExplained, got)
		}
	}
}
