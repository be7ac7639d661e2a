package nearby

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/run"
	"github.com/vmreplay/vmreplay/sim/story"
	"github.com/vmreplay/vmreplay/sim/story/check"
)

// savedWith returns a finding of the check "holds" that delays some points.
func savedWith(points ...string) *run.Story {
	sc := &story.Scenario{Controllers: []story.Controller{{Name: "op", Type: run.TypeTree}}, Grace: time.Minute}
	sc.Metadata.Name = "created-none-holds-0123abcd"
	for _, point := range points {
		sc.Schedule = append(sc.Schedule, story.Fault{Fault: engine.Fault{Point: point, Delay: time.Millisecond}})
	}
	return run.NewStory(sc, nil, nil)
}

// scripted returns the runs of an operator that updates 20 other Pods and then web-new. It repeats each update of web-new
// that is delayed, and onDelays gets these delays.
func scripted(onDelays func(r *run.Result, delays []time.Duration)) func(*run.Story) *run.Result {
	return func(sc *run.Story) *run.Result {
		r := &run.Result{Story: sc, Trace: &engine.Trace{}, Checks: []check.Result{{Name: "holds", OK: true}}}
		pending := map[string]time.Duration{}
		for _, f := range sc.Schedule {
			pending[f.Point] = f.Delay
		}
		update := func(name string, n int) time.Duration {
			point := engine.Point{Process: "op", Verb: "update", Kind: "Pod", Object: name, N: n}
			r.Trace.Steps = append(r.Trace.Steps, engine.Step{Point: point})
			defer delete(pending, point.String())
			return pending[point.String()]
		}
		for i := range 20 {
			update(fmt.Sprint("other-", i), 1)
		}
		var delays []time.Duration
		for delay := update("web-new", 1); delay > 0; delay = update("web-new", len(delays)+1) {
			delays = append(delays, delay)
		}
		for point := range pending {
			r.Unapplied = append(r.Unapplied, point)
		}
		slices.Sort(r.Unapplied)
		if len(delays) > 0 {
			onDelays(r, delays)
		}
		return r
	}
}

// failsAfter makes a check fail once enough updates are delayed, the first of them for long enough.
func failsAfter(name string, updates int, delay time.Duration) func(*run.Story) *run.Result {
	return scripted(func(r *run.Result, delays []time.Duration) {
		if len(delays) >= updates && delays[0] >= delay {
			r.Checks = []check.Result{{Name: name}}
		}
	})
}

const oldUpdate = "op: update Pod web-old #1"

func TestFaultsMoveToSimilarPoints(t *testing.T) {
	fails := failsAfter("holds", 1, 0)
	fixed := scripted(func(*run.Result, []time.Duration) {})
	hangs := scripted(func(r *run.Result, _ []time.Duration) { r.Status = run.Hung })
	twice := savedWith(oldUpdate, "op: update Pod web-old #2")
	for name, c := range map[string]struct {
		saved *run.Story
		judge func(*run.Story) *run.Result
		want  NearbyOutcome
		says  string
	}{
		"another name":      {savedWith(oldUpdate), fails, Failed, "fails: op: update Pod web-new #1 comes 1ms late"},
		"another verb":      {savedWith("op: patch Pod web-new #1"), fails, Failed, "update Pod web-new #1"},
		"another number":    {savedWith("op: update Pod web-new #3"), fails, Failed, "web-new #1"},
		"a longer delay":    {savedWith(oldUpdate), failsAfter("holds", 1, time.Second), Failed, "1s late"},
		"a renamed retry":   {twice, failsAfter("holds", 2, 0), Failed, "web-new #2"},
		"a fix that loops":  {savedWith(oldUpdate), failsAfter(check.HotLoop, 1, 0), Failed, "web-new #1"},
		"a fix that hangs":  {savedWith(oldUpdate), hangs, NoVerdict, "no verdict: op: update Pod web-new #1"},
		"a fix":             {savedWith(oldUpdate), fixed, Passed, "24 similar schedules did not show the bug"},
		"the limit of runs": {twice, fixed, Passed, "32 similar schedules"},
		"another bug":       {savedWith(oldUpdate), failsAfter("ready", 1, 0), Passed, "another check (ready)"},
		"an unmet step":     {savedWith(oldUpdate), failsAfter(check.TimelineHappens, 1, 0), Passed, "22 similar schedules"},
		"a removed request": {savedWith("op: get Pod web-new #1"), fails, NothingToTry, "no similar one"},
	} {
		asWritten := c.judge(c.saved)
		got := Search(asWritten, nil, c.judge)
		if got.Attempts.Conclusion() != c.want || !strings.Contains(got.Remarks()[0], c.says) {
			t.Errorf("%s: want %s with %q, got %s with %q", name, c.want, c.says, got.Attempts.Conclusion(), got.Remarks())
		}
		if passes := c.want == Passed || c.want == NothingToTry; passes != (got.Run == asWritten) {
			t.Errorf("%s: the verdict comes from the wrong run", name)
		}
		if (got.UntestedFault() != nil) != (c.want == NothingToTry) {
			t.Errorf("%s: got the untested fault %v", name, got.UntestedFault())
		}
	}
}

func TestAFaultWithoutEffectIsNoAttempt(t *testing.T) {
	judge := func(sc *run.Story) *run.Result {
		r := failsAfter("holds", 2, 0)(sc)
		r.Unapplied = []string{sc.Schedule[0].Point}
		return r
	}
	if got := Search(judge(savedWith(oldUpdate)), nil, judge); got.UntestedFault() == nil {
		t.Errorf("want an untested fault, got %q", got.Remarks())
	}
}

func TestOnlyAKnownBugIsJudgedByTheAuthorsDeadlines(t *testing.T) {
	written := savedWith(oldUpdate)
	written.Metadata.Name = "written"
	written.Grace = 0
	judge := scripted(func(r *run.Result, _ []time.Duration) {
		r.Checks = []check.Result{{Name: "in-time", OK: r.Story.Grace > 0}}
	})
	if Search(judge(written), nil, judge).FailsNearby() {
		t.Error("a moved fault fails the scenario by a deadline")
	}
	if !Search(judge(written), []string{"in-time"}, judge).FailsNearby() {
		t.Error("the check that shows the bug is forgiven")
	}
}
