package nearby

import (
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/run"
	"github.com/vmreplay/vmreplay/sim/story"
	"github.com/vmreplay/vmreplay/sim/story/check"
)

func TestASleepDoesNotOutlastTheLagOfAnInformer(t *testing.T) {
	added := engine.Point{Process: "op", Verb: engine.VerbDeliver, Kind: "Pod", Object: "web", Detail: "ADDED", N: 1}
	written := run.NewStory(&story.Scenario{
		Controllers: []story.Controller{{Name: "op", Type: run.TypeTree}},
		Informers:   []story.InformerClock{{Process: "op", Kind: "Pod", Lag: new(20 * time.Millisecond)}},
	}, nil, nil)
	// waiting returns the runs of an operator that waits for some time until its cache has the pod.
	waiting := func(patience time.Duration) func(*run.Story) *run.Result {
		return func(sc *run.Story) *run.Result {
			isInTime := len(sc.Schedule) == 0 || sc.Schedule[0].Point != added.String() || sc.Schedule[0].Delay <= patience
			return &run.Result{Story: sc, Trace: &engine.Trace{Steps: []engine.Step{{Point: added}}}, Checks: []check.Result{{Name: "holds", OK: isInTime}}}
		}
	}
	bug := &KnownBug{Checks: []string{"holds"}}
	for name, c := range map[string]struct {
		patience time.Duration
		bug      *KnownBug
		want     ReplayStatus
	}{
		"a sleep":                  {100 * time.Millisecond, bug, FailsNearby},
		"a retry":                  {time.Hour, bug, Passes},
		"a run that proves no fix": {100 * time.Millisecond, nil, Passes},
	} {
		judge := waiting(c.patience)
		if got := Search(judge(written), c.bug, judge); got.Status() != c.want {
			t.Errorf("%s: want %d, got %d with %q", name, c.want, got.Status(), got.Remarks())
		}
	}
}
