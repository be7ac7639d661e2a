package faults

import (
	"slices"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// The variant all retries with a back-off, which has grown to minutes when the pod arrives. The variant none has dropped the key.
func TestOnlyARetryThatIsDueExcusesALateState(t *testing.T) {
	loaded, _, err := read(webScenario)
	if err != nil {
		t.Fatal(err)
	}
	late := fault.Schedule{{Point: "web-controller: deliver Pod default/a ADDED #1", Delay: 400 * time.Second}}
	for _, c := range []struct {
		variant       string
		awaits, isRed bool
	}{
		{variant: "all", awaits: true},
		{variant: "all", isRed: true},
		{variant: "none", awaits: true, isRed: true},
	} {
		p, err := NewPlayer(t, Setting{Scenario: loaded, Variant: c.variant, Seed: 1, AwaitsRetries: c.awaits, Subjects: []run.RunnableController{web}})
		if err != nil {
			t.Fatal(err)
		}
		if first, again := p.PlayOne(late), p.PlayOne(late); first.Red != c.isRed || again.Red != c.isRed || first.Hash != again.Hash {
			t.Errorf("%+v: want two equal outcomes, got %+v and %+v", c, first, again)
		}
	}
}

func TestNoEventIsLaterThanAConnectionLasts(t *testing.T) {
	g := player(t, "all").generator()
	all := g.singleFaults(nil)
	pct := g.pct(2, 0, nil)
	for number := range uint64(50) {
		all = append(all, pct.schedule(1, number)...)
	}
	var stalls []time.Duration
	for _, f := range all {
		if f.Verb() == engine.VerbDeliver {
			stalls = append(stalls, f.Delay.Truncate(time.Second)) // PCT adds milliseconds for the priority
		}
	}
	if longest := slices.Max(stalls); longest != fault.LongestLag {
		t.Errorf("want stalls of up to %s, got %s", fault.LongestLag, longest)
	}
}

func TestAReactionToAnEventIsNoRetry(t *testing.T) {
	event := func(at time.Duration) engine.Step {
		return engine.Step{At: at, Point: engine.Point{Process: "ctl", Verb: engine.VerbDeliver, Kind: "Pod", Detail: engine.Modified}}
	}
	write := engine.Step{At: 15 * time.Minute, Point: engine.Point{Process: "ctl", Verb: "update", Kind: "Pod"}, Changes: []engine.Change{{Ref: engine.Ref{Kind: "Pod"}}}}
	resync := write
	resync.At += time.Second
	for name, c := range map[string]struct {
		steps   []engine.Step
		isRetry bool
	}{
		"a write without an event": {[]engine.Step{event(time.Second), write}, true},
		"long after an event":      {[]engine.Step{event(2 * time.Minute), write}, true},
		"right after an event":     {[]engine.Step{event(write.At - time.Millisecond), write}, false},
		"too late for a back-off":  {[]engine.Step{event(time.Second), resync}, false},
		"no write":                 {[]engine.Step{event(time.Second)}, false},
	} {
		if got := retriesAfter(&engine.Trace{Steps: c.steps}, time.Minute, map[string]time.Duration{"ctl": write.At}); got != c.isRetry {
			t.Errorf("%s: want %v, got %v", name, c.isRetry, got)
		}
	}
}
