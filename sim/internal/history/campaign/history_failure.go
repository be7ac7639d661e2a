package campaign

import (
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/generate"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/stop"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/triage"
)

// report completes the violation of a history of the sample, and passes it to Triage. It runs the failing history twice
// more, the second time in a fresh process.
func (k *SampleHistories) report(t *loop.T, seen loop.Violation) loop.Disposition {
	hs, h := k.all, seen.Case.History
	unshrunk := stop.Hurried(t.Context()) && !h.OnlyCreates()
	sc := k.scenario(*h)
	sc.Checks.Oracles, sc.Checks.Strict, sc.Checks.Only = true, true, seen.Check
	loaded, err := hs.Loader.Load(sc) // all runs of the diagnosis need the same inputs
	if t.Check(err); loaded == nil {
		return loop.Disposition{}
	}
	c := loop.Case{World: loaded, Seed: seen.Case.Seed}
	r, confirmed := triage.Confirm(t, c, seen.Run)
	v := &loop.Violation{Case: c, Run: r, Check: seen.Check, Claim: seen.Claim, About: hs.NewReport(sc), Judge: hs.FaultFree.judgeOf(sc)}
	if !confirmed {
		v.Omitted = finding.Confirmation
	} else if unshrunk {
		v.Omitted = finding.Shrinking
	}
	v.About.Budget = k.budgetReaching() // a baseline entry needs the budget that runs this history
	switch {
	case generate.FailedCheck(r, seen.Check) != nil:
	case r.Status == run.Judged && (!confirmed || !haveSameInputs(r.Scenario, seen.Run.Scenario)):
		return loop.Disposition{Provisional: true}
	case r.Status == run.Judged:
		r.Status, r.Detail = run.Nondeterministic, "the check "+seen.Check+" failed in one run, and passes in the next"
		fallthrough
	default:
		hs.Triage.Inconclusive(v.About, r)
		return loop.Disposition{}
	}
	if seen.Claim != nil {
		seen.Claim.Wrong.PutFirst(r)
	}
	if h.OnlyCreates() && !oracle.IsContract(seen.Check) {
		hs.Subject.Distrusted[sc.Sample] = true
	}
	k.complete(t, sc, v)
	verdict := t.Report(*v)
	if !t.Check(verdict.Unsaved) {
		return loop.Disposition{}
	}
	// All histories of an unhealthy sample have the same doubt. A mistake that keeps an annotation may keep an image too.
	verdict.Provisional = verdict.Doubtful && !hs.FaultFree.isUnhealthy(sc) || consequence.IsAboutAnnotations(r, seen.Check)
	return verdict
}

// haveSameInputs reports whether two scenarios have the same CRDs and permissions. Another history may add one while
// a failure waits for its analysis.
func haveSameInputs(a, b *run.LoadedScenario) bool {
	return len(a.Simulator().Resources()) == len(b.Simulator().Resources()) && len(a.Given.RBAC.Allow) == len(b.Given.RBAC.Allow)
}

// complete adds to the violation of a history what further runs of its case show.
func (k *SampleHistories) complete(t *loop.T, sc *history.Scenario, v *loop.Violation) {
	hs, r := k.all, v.Run
	v.Processes, v.Trigger, v.Notes = []string{sc.Sample.Process()}, TriggerOf(sc), setup.SampleNotes(sc.Sample)
	traits := oracle.TraitsOf(v.Check)
	// Creating an object again and again is an event, which cannot heal.
	isState := !generate.Recreates(r) && traits.Fix != oracle.UnknownFix
	if len(r.Violations) > 0 && isState && !oracle.IsContract(v.Check) {
		v.Typical = k.typicalRun(t)
	}
	if v.Claim == nil || !v.Claim.Evident {
		v.Notes = hs.Guesses.Notes(sc, r)
	}
	if d := r.FirstDenial(); d != nil && hs.Permissions.Allow(d) {
		v.Message, v.Notes = d.Text(), append(v.Notes, hs.Permissions.GrantedNote())
	}
	v.Study = triage.Examine(t, v.Case, r, v.Check, isState)
	if traits.IfRestartHeals != "" && v.Healing.Way == consequence.AtRestart {
		v.Why = traits.IfRestartHeals
	}
}

// typicalRun returns the run of the sample's creation with call stacks, or nil.
func (k *SampleHistories) typicalRun(t *loop.T) *engine.Trace {
	if k.typical == nil {
		if _, r := k.all.FaultFree.runDetailed(t, k.creation); r != nil {
			k.typical = r.Trace
		}
	}
	return k.typical
}
