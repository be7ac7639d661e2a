package similar

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// savedWith returns a finding of the check "holds" that delays some points.
func savedWith(points ...string) *run.LoadedScenario {
	sc := &scenario.Scenario{Controllers: []scenario.Controller{{Name: "op", Type: run.TypeTree}}, Grace: time.Minute}
	sc.Metadata.Name = "created-none-holds-0123abcd"
	for _, point := range points {
		sc.Schedule = append(sc.Schedule, scenario.Fault{Fault: engine.Fault{Point: point, Delay: time.Millisecond}})
	}
	return run.NewLoadedScenario(sc, nil, nil)
}

// scripted returns the runs of an operator that updates 20 other Pods and then web-new. It repeats each update of web-new
// that is delayed, and onDelays gets these delays.
func scripted(onDelays func(r *run.Result, delays []time.Duration)) func(*run.LoadedScenario) *run.Result {
	return func(sc *run.LoadedScenario) *run.Result {
		r := &run.Result{Scenario: sc, Trace: &engine.Trace{}, Checks: []check.Result{{Name: "holds", OK: true}}}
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
func failsAfter(name string, updates int, delay time.Duration) func(*run.LoadedScenario) *run.Result {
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
		saved *run.LoadedScenario
		judge func(*run.LoadedScenario) *run.Result
		want  ReplayStatus
		says  string
	}{
		"another name":      {savedWith(oldUpdate), fails, FailsNearby, "fails: op: update Pod web-new #1 comes 1ms late"},
		"another verb":      {savedWith("op: patch Pod web-new #1"), fails, FailsNearby, "update Pod web-new #1"},
		"another number":    {savedWith("op: update Pod web-new #3"), fails, FailsNearby, "web-new #1"},
		"a longer delay":    {savedWith(oldUpdate), failsAfter("holds", 1, time.Second), FailsNearby, "1s late"},
		"a renamed retry":   {twice, failsAfter("holds", 2, 0), FailsNearby, "web-new #2"},
		"a fix that loops":  {savedWith(oldUpdate), failsAfter(check.HotLoop, 1, 0), FailsNearby, "web-new #1"},
		"a fix that hangs":  {savedWith(oldUpdate), hangs, Inconclusive, "no verdict: op: update Pod web-new #1"},
		"a fix":             {savedWith(oldUpdate), fixed, Passes, "32 similar schedules did not show the bug, with delays of up to 30s"},
		"another bug":       {savedWith(oldUpdate), failsAfter("ready", 1, 0), Passes, "another check (ready)"},
		"an unmet step":     {savedWith(oldUpdate), failsAfter(check.TimelineHappens, 1, 0), Passes, "29 similar schedules"},
		"a removed request": {savedWith("op: get Pod web-new #1"), fails, Untested, "no similar one"},
	} {
		asWritten := c.judge(c.saved)
		got := Search(asWritten, nil, c.judge)
		if got.Status() != c.want || !strings.Contains(got.Remarks()[0], c.says) {
			t.Errorf("%s: want %d with %q, got %d with %q", name, c.want, c.says, got.Status(), got.Remarks())
		}
		if passes := c.want == Passes || c.want == Untested; passes != (got.Run == asWritten) {
			t.Errorf("%s: the verdict comes from the wrong run", name)
		}
		if (got.UntestedFault() != nil) != (c.want == Untested) {
			t.Errorf("%s: got the untested fault %v", name, got.UntestedFault())
		}
	}
}

func TestAFaultWithoutEffectIsNoAttempt(t *testing.T) {
	judge := func(sc *run.LoadedScenario) *run.Result {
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
		r.Checks = []check.Result{{Name: "in-time", OK: r.Scenario.Grace > 0}}
	})
	if Search(judge(written), nil, judge).FailsNearby() {
		t.Error("a moved fault fails the scenario by a deadline")
	}
	if !Search(judge(written), &KnownBug{Checks: []string{"in-time"}}, judge).FailsNearby() {
		t.Error("the check that shows the bug is forgiven")
	}
}

const appliedUpdate = "op: update Pod web-new #1"

// writtenWith is like savedWith, for a scenario that its author has written.
func writtenWith(points ...string) *run.LoadedScenario {
	sc := savedWith(points...)
	sc.Metadata.Name = "written"
	sc.Grace = 0
	return sc
}

func TestASleepIsNoFix(t *testing.T) {
	known := &KnownBug{Checks: []string{"holds"}}
	sleeps := func(d time.Duration) func(*run.LoadedScenario) *run.Result { return failsAfter("holds", 1, d) }
	missesDeadline := scripted(func(r *run.Result, delays []time.Duration) {
		r.Checks[0].OK = delays[0] < time.Second || r.Scenario.Grace > 0
	})
	builtIn := savedWith(appliedUpdate)
	builtIn.Controllers[0].Type = "model"
	for name, c := range map[string]struct {
		scenario *run.LoadedScenario
		bug      *KnownBug
		judge    func(*run.LoadedScenario) *run.Result
		want     ReplayStatus
		says     string
	}{
		"a short sleep":             {savedWith(appliedUpdate), nil, sleeps(50 * time.Millisecond), FailsNearby, "passes, but this similar one fails: op: update Pod web-new #1 comes 1s late"},
		"a long sleep":              {savedWith(appliedUpdate), nil, sleeps(10 * time.Second), FailsNearby, "30s late"},
		"a sleep and another name":  {savedWith(oldUpdate), nil, sleeps(10 * time.Second), FailsNearby, "30s late"},
		"a bug that needs both":     {savedWith(appliedUpdate, "op: update Pod web-new #2"), nil, needsTwoLongDelays, FailsNearby, "#1 comes 1s late; op: update Pod web-new #2 comes 1s late"},
		"a sleep on a known bug":    {writtenWith(appliedUpdate), known, sleeps(50 * time.Millisecond), FailsNearby, "1s late"},
		"a needless missing fault":  {writtenWith(appliedUpdate, oldUpdate), &KnownBug{known.Checks, []string{oldUpdate}}, sleeps(time.Second), FailsNearby, "the saved schedule passes"},
		"a fix":                     {savedWith(appliedUpdate), nil, sleeps(time.Hour), Passes, "2 similar schedules did not show the bug, with delays of up to 30s"},
		"a deadline in the delay":   {writtenWith(appliedUpdate), known, missesDeadline, Passes, "2 similar schedules"},
		"another check":             {savedWith(appliedUpdate), nil, failsOtherCheck, Passes, "another check (ready)"},
		"no stand-in for a fault":   {savedWith(appliedUpdate, "op: get Pod web-new #1"), nil, sleeps(time.Hour), Untested, "no similar one"},
		"the delay of an author":    {writtenWith(appliedUpdate), nil, sleeps(time.Second), Passes, ""},
		"a built-in controller":     {builtIn, nil, sleeps(time.Second), Passes, ""},
		"a finding without a fault": {savedWith(), nil, sleeps(0), Passes, ""},
	} {
		got := Search(c.judge(c.scenario), c.bug, c.judge)
		remark := strings.Join(got.Remarks(), "")
		if got.Status() != c.want || !strings.Contains(remark, c.says) || (remark == "") != (c.says == "") {
			t.Errorf("%s: want %d with %q, got %d with %q", name, c.want, c.says, got.Status(), remark)
		}
		if again := Search(c.judge(c.scenario), c.bug, c.judge); !slices.Equal(again.Remarks(), got.Remarks()) {
			t.Errorf("%s: two replays differ: %q and %q", name, got.Remarks(), again.Remarks())
		}
	}
}

var needsTwoLongDelays = scripted(func(r *run.Result, delays []time.Duration) {
	r.Checks[0].OK = len(delays) < 2 || slices.Min(delays) < time.Second
})

var failsOtherCheck = scripted(func(r *run.Result, delays []time.Duration) {
	r.Checks = append(r.Checks, check.Result{Name: "ready", OK: delays[0] < time.Second})
})

func TestASavedFaultMovesToARepetitionOfItsRequest(t *testing.T) {
	second := engine.Point{Process: "op", Verb: "update", Kind: "Pod", Object: "web-new", N: 2}
	judge := func(sc *run.LoadedScenario) *run.Result {
		r := failsAfter("holds", 1, time.Hour)(sc)
		if sc.Schedule[0].Point == second.String() {
			r.Unapplied = nil
			r.Checks[0].OK = false
		}
		return r
	}
	if got := Search(judge(savedWith(appliedUpdate)), nil, judge); !got.FailsNearby() || got.Run.Scenario.Schedule[0].Point != second.String() {
		t.Errorf("want a failure at %s, got %q", second, got.Remarks())
	}
}

// The user scales up at 0s and down again later. The check expects the larger size within 5s.
func TestAnEventThatOvertakesALongerDelayFailsNoCheck(t *testing.T) {
	for name, c := range map[string]struct {
		down    time.Duration
		lasting bool
		want    ReplayStatus
	}{
		"the event comes during the delay":   {20 * time.Second, false, Passes},
		"the event comes just after it":      {33 * time.Second, false, Passes},
		"the controller has had enough time": {time.Minute, false, FailsNearby},
		"the check is about the end state":   {20 * time.Second, true, FailsNearby},
	} {
		sc := savedWith(appliedUpdate)
		sc.Timeline = []scenario.Event{{Name: "up"}, {Name: "down"}}
		demand := &check.Eventually{Within: 5 * time.Second, Lasting: c.lasting}
		demand.Of.Event = "up"
		sc.Expect = []check.Check{{Name: "holds", Demand: demand}}
		judge := scripted(func(r *run.Result, delays []time.Duration) {
			stepOf(r.Scenario.Schedule[0], r).At = delays[0]
			r.Events = []run.DoneEvent{{Index: 0}, {Index: 1, Step: len(r.Trace.Steps)}}
			r.Trace.Steps = append(r.Trace.Steps, engine.Step{At: c.down})
			r.Checks[0].OK = delays[0] < 30*time.Second
		})
		got := Search(judge(sc), nil, judge)
		warns := strings.Contains(got.Remarks()[0], "could not be judged by holds")
		if got.Status() != c.want || warns != (c.want == Passes) {
			t.Errorf("%s: want %d, got %d with %q", name, c.want, got.Status(), got.Remarks())
		}
	}
}

// The operator sleeps for 10s. The next event has no fixed time, and overtakes a delay of 30s.
func TestAnOvertakenDelayIsHalvedUntilItFits(t *testing.T) {
	sc := savedWith(appliedUpdate)
	sc.Timeline = []scenario.Event{{Name: "down"}}
	sc.Expect = []check.Check{{Name: "holds", Demand: &check.Eventually{Within: time.Second}}}
	judge := scripted(func(r *run.Result, delays []time.Duration) {
		stepOf(r.Scenario.Schedule[0], r).At = delays[0]
		r.Events = []run.DoneEvent{{Step: len(r.Trace.Steps)}}
		r.Trace.Steps = append(r.Trace.Steps, engine.Step{At: 20 * time.Second})
		r.Checks[0].OK = delays[0] < 10*time.Second
	})
	if got := Search(judge(sc), nil, judge); !got.FailsNearby() || got.Run.Scenario.Schedule[0].Delay != 15*time.Second {
		t.Errorf("want a failure with a delay of 15s, got %q", got.Remarks())
	}
}
