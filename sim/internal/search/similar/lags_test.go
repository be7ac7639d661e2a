package similar

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// podEvents is more than maxRuns, so that a limit on the runs would miss the last event.
const podEvents = 40

func podEvent(n int) engine.Point {
	return engine.Point{Process: "op", Verb: engine.VerbDeliver, Kind: "Pod", Object: "web", Detail: "MODIFIED", N: n}
}

// waiting returns the runs of an operator that gets an event in each second, and has some patience with the last one.
func waiting(patience time.Duration) func(*run.LoadedScenario) *run.Result {
	return func(sc *run.LoadedScenario) *run.Result {
		r := &run.Result{Scenario: sc, Trace: &engine.Trace{End: sc.Until}}
		var last engine.Step
		for n := 1; n <= podEvents; n++ {
			step := engine.Step{Point: podEvent(n), Raised: time.Duration(n) * time.Second}
			step.At = max(last.At, step.Raised+20*time.Millisecond)
			if i := slices.IndexFunc(sc.Schedule, func(f scenario.Fault) bool { return f.Point == step.Point.String() }); i >= 0 {
				step.At += sc.Schedule[i].Delay
			}
			r.Trace.Steps = append(r.Trace.Steps, step)
			last = step
		}
		isLastDelayed := len(sc.Schedule) > 0 && sc.Schedule[0].Point == last.Point.String()
		r.Checks = []check.Result{{Name: "holds", OK: !isLastDelayed || last.At-last.Raised <= patience}}
		return r
	}
}

func withInformer(informer scenario.InformerClock) *run.LoadedScenario {
	informer.Process = "op"
	informer.Kind = "Pod"
	return run.NewLoadedScenario(&scenario.Scenario{
		Controllers: []scenario.Controller{{Name: "op", Type: run.TypeTree}}, Informers: []scenario.InformerClock{informer}, Until: 10 * time.Minute,
	}, nil, nil)
}

func TestASleepDoesNotOutlastAnInformerDelay(t *testing.T) {
	bug := &KnownBug{Checks: []string{"holds"}}
	for kind, informer := range map[string]scenario.InformerClock{
		"lag":  {Lag: new(20 * time.Millisecond)},
		"hold": {Hold: &scenario.Hold{From: scenario.Instant{Offset: podEvents * time.Second}}},
	} {
		for name, c := range map[string]struct {
			patience, grace time.Duration
			bug             *KnownBug
			want            ReplayStatus
		}{
			"a short sleep":                       {100 * time.Millisecond, 0, bug, FailsNearby},
			"a long sleep":                        {4 * time.Minute, 0, bug, FailsNearby},
			"a sleep on a saved finding":          {4 * time.Minute, time.Minute, nil, FailsNearby},
			"a wait that ends after five minutes": {5 * time.Minute, 0, bug, Passes},
			"a run that proves no fix":            {100 * time.Millisecond, 0, nil, Passes},
		} {
			judge := waiting(c.patience)
			written := WithSchedule(withInformer(informer), nil, c.grace)
			if got := Search(judge(written), c.bug, judge); got.Status() != c.want {
				t.Errorf("%s, %s: want %d, got %d with %q", kind, name, c.want, got.Status(), got.Remarks())
			}
		}
	}
}

func TestADelayOutlastsTheLastWriteOfAController(t *testing.T) {
	const sleep = 8 * time.Minute
	judge := func(sc *run.LoadedScenario) *run.Result {
		r := waiting(sleep)(sc)
		deletion := engine.Step{Point: engine.Point{Process: "op", Verb: "delete"}, Changes: []engine.Change{{}}}
		deletion.At = podEvents*time.Second + sleep
		r.Trace.Steps = append(r.Trace.Steps, deletion)
		return r
	}
	written := withInformer(scenario.InformerClock{Lag: new(time.Millisecond)})
	if got := Search(judge(written), &KnownBug{Checks: []string{"holds"}}, judge); !got.FailsNearby() {
		t.Errorf("want the sleep to fail, got %q", got.Remarks())
	}
}

func TestLaterEventsWaitForALongerDelay(t *testing.T) {
	written := withInformer(scenario.InformerClock{Hold: &scenario.Hold{From: scenario.Instant{Offset: podEvents * time.Second}}})
	written.Timeline = []scenario.Event{{At: new(time.Second)}, {At: new(time.Minute)}}
	judge := waiting(time.Second)
	got := Search(judge(written), &KnownBug{Checks: []string{"holds"}}, judge)
	failing := got.Run.Scenario
	if *failing.Timeline[0].At != time.Second || *failing.Timeline[1].At < time.Minute+failing.Schedule[0].Delay {
		t.Errorf("want only the second event to wait, got %v and %v", *failing.Timeline[0].At, *failing.Timeline[1].At)
	}
	if !strings.Contains(got.Remarks()[0], "later events of the timeline wait") || *written.Timeline[1].At != time.Minute {
		t.Errorf("want a remark and an unchanged scenario, got %q and %v", got.Remarks(), *written.Timeline[1].At)
	}
}
