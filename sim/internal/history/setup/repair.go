package setup

import (
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// A Repairer adds what a run certainly lacks, such as a CRD or a Secret that the sample refers to, and removes what
// keeps the operator from starting. It compares no runs: whatever might not help is left to the Chooser.
type Repairer struct {
	Log     *render.Log
	Subject *OperatorUnderTest
	Guesses *Guesses
	Stubs   *Stubs
}

// Repair changes the inputs if the run r of a chosen sample shows that the operator lacks something, and reports whether
// it did. It also reports what only the user can provide.
func (rp *Repairer) Repair(sc *history.Scenario, r loop.CaseResult) bool {
	if base := sc.Sample.Base; base != nil && sc.Sample.Inherit(base) || diagnose.ExtendStubs(rp.Subject.Operator, r.Advice) {
		return true
	}
	rp.Stubs.Advise(r.Advice)
	changed := rp.supply(sc, r)
	rp.Guesses.addObjects(sc.Sample)
	return changed
}

// supply is Repair for a sample that may yet be replaced. It announces nothing about that sample.
func (rp *Repairer) supply(sc *history.Scenario, r loop.CaseResult) bool {
	return diagnose.ExtendStubs(rp.Subject.Operator, r.Advice) || rp.addObjects(sc, r.Result) || rp.dropUnknownFlags(r.Result) || rp.dropFailedCompanions(r.Result) || rp.AddCRDs(r) ||
		rp.addCRDs(r, diagnose.UnmappedKinds(rp.Subject.Operator, sc.Sample, r.Trace))
}

func (rp *Repairer) addObjects(sc *history.Scenario, r *run.Result) bool {
	added := diagnose.Supply(rp.Subject.Operator, sc.Sample, sc.Previous, r.Trace)
	for _, a := range added {
		isGuess := a.Reason == diagnose.Reference
		if !isGuess && rp.Log.FirstTime([2]any{a.Reason, a.Object}) && rp.Log.FirstTime(a.String()) { // several objects may give the same line
			rp.Log.Notify(render.Added, a.String())
		}
	}
	return len(added) > 0
}

// dropUnknownFlags removes the arguments that the program rejects.
func (rp *Repairer) dropUnknownFlags(r *run.Result) bool {
	dropped := AnswersOf(rp.Subject).dropUnknownFlag(diagnose.UnknownFlag(r.Trace))
	if len(dropped) > 0 {
		rp.Log.Notifyf(render.Skipped, "%s: the program does not know this flag. The Deployment in %s may run another program: see --deployment", strings.Join(dropped, " "), rp.Subject.Operator.Source)
	}
	return len(dropped) > 0
}

// dropFailedCompanions removes the companion processes that exit before any run has passed. They
// need something that discovery did not find.
func (rp *Repairer) dropFailedCompanions(r *run.Result) (dropped bool) {
	for _, exit := range r.Exits {
		if !rp.Subject.Started && rp.Subject.Operator.RemoveCompanion(exit.Process) {
			var details []string
			if exit.Value != "" {
				details = []string{"panic: " + exit.Value}
			}
			rp.Log.Notify(render.Skipped, exit.Summary(), append(details, LastLogLines(r.Trace, exit.Process)...)...)
			dropped = true
		}
	}
	return dropped
}

// AddCRDs adds the CRDs that the run r lacked to the cluster, and reports whether any is new.
func (rp *Repairer) AddCRDs(r loop.CaseResult) bool {
	return rp.addCRDs(r, diagnose.MissingKinds(r.Trace))
}

func (rp *Repairer) addCRDs(r loop.CaseResult, requested []schema.GroupResource) bool {
	files, derived := MissingIn(r, requested)
	if names := rp.Subject.Operator.AddCRDFiles(files); len(names) > 0 {
		rp.Log.Notify(render.Added, "the CRDs "+strings.Join(names, ", "))
		return true
	}
	names := rp.Subject.Operator.AddCRDs(derived)
	if len(names) > 0 {
		rp.Log.Notify(render.Added, "the CRDs "+strings.Join(names, ", ")+", derived from their Go types; their objects are not validated")
	}
	return len(names) > 0
}
