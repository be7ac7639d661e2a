package confirm

import (
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// recorded returns a run in which the check "repairs" passes, or fails with a difference in the given field.
func recorded(field string, edits ...func(*run.Result)) *run.Result {
	r := &run.Result{Scenario: &run.LoadedScenario{Scenario: &scenario.Scenario{}}, Trace: &engine.Trace{}, Checks: []check.Result{{Name: "repairs", OK: field == "", Message: "about " + field}}}
	if field != "" {
		r.Violations = []run.OracleFailure{{Check: "repairs", Differences: []oracle.Difference{{Object: engine.Ref{Kind: "Service"}, Field: field, Change: state.Missing}}}}
	}
	for _, edit := range edits {
		edit(r)
	}
	return r
}

func withStep(process, verb, kind, outcome string) func(*run.Result) {
	return func(r *run.Result) {
		r.Trace.Steps = append(r.Trace.Steps, engine.Step{Point: engine.Point{Process: process, Verb: verb, Kind: kind, N: 1}, Outcome: outcome})
	}
}

func failing(name string) func(*run.Result) {
	return func(r *run.Result) { r.Checks = append(r.Checks, check.Result{Name: name, Message: "why " + name}) }
}

func TestJudge(t *testing.T) {
	answered, refused := withStep("op", engine.VerbCall, "db", "200"), withStep("op", engine.VerbCall, "db", "connection refused")
	for name, c := range map[string]struct {
		simulated, actual *run.Result
		want              RealVerdict
		evidence          string
	}{
		"the same difference":         {recorded("spec.ports"), recorded("spec.ports"), Confirmed, "repairs fails: about spec.ports"},
		"another difference":          {recorded("spec.ports"), recorded("spec.type"), NotConfirmed, "repairs fails, but not as in the simulation"},
		"no difference":               {recorded("spec.ports"), recorded(""), NotConfirmed, "repairs passes"},
		"a fixed operator":            {recorded(""), recorded(""), NotConfirmed, "the simulated run passes too"},
		"a fix that fails for real":   {recorded(""), recorded("spec.ports"), Confirmed, "the simulated run passes, so"},
		"a panic in both":             {recorded("", failing(check.NoPanic)), recorded("", failing(check.NoPanic)), Confirmed, "why no-panic"},
		"a simulated panic":           {recorded("", failing(check.NoPanic)), recorded(""), NotConfirmed, "no-panic passes"},
		"an operator that exits":      {recorded("spec.ports"), recorded("", failing(check.NoExit)), Untried, "why no-exit"},
		"a fake that answered":        {recorded("spec.ports", answered), recorded(""), Untried, "fakes, which a real run lacks: db"},
		"a fake without effect":       {recorded("spec.ports", answered), recorded("spec.ports"), Confirmed, "repairs fails"},
		"a call without answer":       {recorded("spec.ports", refused), recorded(""), NotConfirmed, "repairs passes"},
		"a kind that neither serves":  {recorded("", failing(check.Unserved)), recorded("", failing(check.Unserved)), Confirmed, "why unserved"},
		"an own check in both":        {recorded("", failing("ready")), recorded("", failing("ready")), Confirmed, "why ready"},
		"an own check after an exit":  {recorded("", failing("ready")), recorded("", failing("ready"), failing(check.NoExit)), Untried, "why no-exit"},
		"an own check after a denial": {recorded("", failing("ready")), recorded("", failing("ready"), failing(check.NoForbidden)), Untried, "why no-forbidden"},
		"a fix and a real denial":     {recorded(""), recorded("", failing(check.NoForbidden)), Untried, "why no-forbidden"},
		"a denial in both":            {recorded("", failing(check.NoForbidden)), recorded("", failing(check.NoForbidden)), Confirmed, "why no-forbidden"},
		"a fix that avoids the fault": {recorded("", failing(check.ScheduleApplies)), recorded("spec.ports"), Confirmed, "the simulated run passes, so"},
		"an oracle without an end state": {
			recorded("spec.ports"), recorded("", func(r *run.Result) { r.Checks[0].Vacuous = true }), Untried, "repairs has no result on the real servers",
		},
		"a step that never happens": {
			recorded("spec.ports", withStep(engine.User, "patch", "Site", "ok"), func(r *run.Result) { r.Events = []run.DoneEvent{{}} }), recorded(""), Untried, "never came to the step patch Site",
		},
		"an unapplied fault": {
			recorded("spec.ports"), recorded("", func(r *run.Result) { r.Unapplied = []string{"op: get Pod #2"} }), Untried, "never came to the fault at op: get Pod #2",
		},
		"a rejected step": {
			recorded("spec.ports", withStep(engine.User, "patch", "Site", "ok")), recorded("", withStep(engine.User, "patch", "Site", "spec is invalid")), Untried, "rejects the step patch Site",
		},
	} {
		t.Run(name, func(t *testing.T) {
			if got := judge(c.simulated, c.actual); got.Verdict != c.want || !strings.Contains(strings.Join(got.Evidence, "\n"), c.evidence) {
				t.Errorf("want %q with %q, found %q with %q", c.want, c.evidence, got.Verdict, got.Evidence)
			}
		})
	}
}

// updates returns a run with the given number of updates after each step of the timeline.
func updates(counts ...int) *engine.Trace {
	t, n := &engine.Trace{}, 0
	for _, count := range counts {
		t.Steps = append(t.Steps, engine.Step{Point: engine.Point{Process: engine.User, Verb: "patch"}})
		for range count {
			n++
			t.Steps = append(t.Steps, engine.Step{Point: engine.Point{Process: "op", Verb: "update", Kind: "Site", N: n}})
		}
	}
	return t
}

func TestRetargetStaysAfterTheSameStepOfTheTimeline(t *testing.T) {
	original := []scenario.Fault{{Fault: engine.Fault{Point: "op: update Site #4"}}} // the last of two after the second step
	var points []string
	tried := map[string]bool{}
	for schedule := original; schedule != nil; schedule = retarget(original, schedule, updates(2, 2, 1), updates(4, 3, 1), tried) {
		points = append(points, strings.TrimPrefix(schedule[0].Point, "op: update Site "))
	}
	if want := []string{"#4", "#7", "#6"}; !slices.Equal(points, want) {
		t.Errorf("want %v, found %v", want, points)
	}
	if got := retarget(original, original, updates(2, 2), updates(4, 0), map[string]bool{}); got != nil {
		t.Errorf("want no other target in a run without the request, found %v", got)
	}
}

func TestDifferencesNameRejectionsOfOneSide(t *testing.T) {
	of := func(edits ...func(*run.Result)) *run.Result {
		r := recorded("", edits...)
		r.Scenario.Controllers = []scenario.Controller{{Name: "op"}}
		return r
	}
	simulated := of(withStep("op", "update", "Site", "409 Conflict"), failing("loops-end"))
	_, got := differences(simulated, simulated, of(withStep("op", "create", "Service", "422 Invalid")))
	want := []string{"only in the simulation, the check loops-end fails", "only on the real server, op: create Service gets 422 Invalid"}
	if !slices.Equal(got, want) {
		t.Errorf("want %q, found %q", want, got)
	}
}

func TestOnlyAnIgnoredFieldNeedsExactRuns(t *testing.T) {
	for change, want := range map[oracle.Change]bool{"ignored": true, "swapped": false} {
		r := recorded("spec.size")
		r.Violations[0].Oracle, r.Violations[0].Differences[0].Change = "fields-have-effect", change
		if got := whyUnconfirmable(r) != ""; got != want {
			t.Errorf("%s: want %v, found %v", change, want, got)
		}
	}
}

func TestOnlyLinuxMakesRealRuns(t *testing.T) {
	if linux, darwin := WhyNotOn("linux"), WhyNotOn("darwin"); linux != "" || !strings.Contains(darwin, "expected Linux") {
		t.Errorf("want a reason for darwin only, found %q and %q", linux, darwin)
	}
}
