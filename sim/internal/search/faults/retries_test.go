package faults

import (
	"slices"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/run"
	"github.com/vmreplay/vmreplay/sim/story/fault"
)

// The variant all retries with a back-off, which has grown to minutes when the pod arrives. The variant none has dropped the key.
func TestOnlyARetryThatIsDueExcusesALateState(t *testing.T) {
	story, _, err := read(webScenario)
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
		p, err := NewPlayer(t, Setting{Story: story, Variant: c.variant, Seed: 1, AwaitsRetries: c.awaits, Subjects: []run.RunnableController{web}})
		if err != nil {
			t.Fatal(err)
		}
		if first, again := p.PlayOne(late), p.PlayOne(late); first.Red != c.isRed || again.Red != c.isRed || first.Hash != again.Hash {
			t.Errorf("%+v: want two equal outcomes, got %+v and %+v", c, first, again)
		}
	}
}

func TestNoWatchStallsLongerThanAClientAllows(t *testing.T) {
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
	if longest := slices.Max(stalls); longest != fault.LongestStall {
		t.Errorf("want stalls of up to %s, got %s", fault.LongestStall, longest)
	}
}
