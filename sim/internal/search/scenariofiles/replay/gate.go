package replay

import (
	"context"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/build/checkout"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/page"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// A Gate checks a series of patches against scenarios.
type Gate struct {
	scenariofiles.CodeSource
	Scenarios []string
	// Named holds the values of --scenarios, from which Scenarios are derived.
	Named []string
	// Sets are the kinds of patch set to run, such as "each-out".
	Sets []string
	// AllowInert names the patches that need not change any verdict.
	AllowInert []string
	// Unrated is the folder of the scenarios that have no expected verdicts, or "". In those, a patch set may fail the checks
	// that the tree fails without patches.
	Unrated string
	// NoReuse runs a scenario with every patch set, even if it reaches no code in which the sets differ.
	NoReuse bool
}

// A GateResult says which patch fixes which scenario.
type GateResult struct {
	Ownership *checkout.Ownership
	Runs      []page.Run
	Record    *verdict.Record
	// Reused is how many of Runs have been taken from another patch set.
	Reused int
	// Omissions say which scenarios of the user's folders have not run.
	Omissions []string
}

// RejectedGate returns the result of a gate that an error has ended before its runs.
func RejectedGate(command verdict.Item, err error) *GateResult {
	record := verdict.NewRecord()
	record.Set(command, verdict.Rejected, err.Error())
	ownership := &checkout.Ownership{Findings: []checkout.Finding{{Check: checkout.CheckRun, Text: err.Error()}}}
	return &GateResult{Ownership: ownership, Record: record}
}

// JUnit writes a test case for each run and each patch, and one for each other reason why the gate has not passed.
func (r *GateResult) JUnit(w io.Writer) error {
	ownership := *r.Ownership
	ownership.Results = slices.Concat(ownership.Results, page.Results(Unlisted(r.Runs, r.Record)))
	return ownership.JUnit(w)
}

// Gate runs the scenarios under each patch set.
func (r *PlanRunner) Gate(g *Gate) (*GateResult, error) {
	p, sets, err := g.PlanGate(g.Scenarios, g.Sets)
	if err != nil {
		return nil, err
	}
	defer p.Close()
	if len(sets) > 0 { // a variant also changes the models that run beside the tree
		return g.judge(p, sets, r.runEach(context.Background(), p.Cases))
	}
	runs, reused := r.runPatchSets(g, p)
	result, err := g.judge(p, nil, runs)
	if err != nil {
		return nil, err
	}
	result.Reused = reused
	return result, nil
}

// judge compares the runs of a plan with what the gate expects. sets is as PlanGate returns it.
func (g *Gate) judge(p *scenariofiles.Plan, sets []string, runs []page.Run) (*GateResult, error) {
	record := verdict.NewRecord()
	setOf := map[verdict.Item]string{}
	for i, c := range p.Cases {
		set := c.Variant
		if len(sets) > 0 { // real programs run under the variants of the model that they replace
			set = sets[i]
		}
		setOf[PlannedItem(c.Scenario, c.Variant)] = set
		record.Plan(PlannedItem(c.Scenario, set))
	}
	for i := range runs {
		if p := runs[i].Parting; p != nil {
			passing := runs[i].Result
			passing.Variant = p.Variant
			p.Variant = setOf[ItemOf(passing)]
		}
		runs[i].Variant = setOf[ItemOf(runs[i].Result)]
	}
	mustPass := g.applyExpectations(runs, p, len(sets) == 0)
	withholdFailures(runs)
	ownership, err := p.Subject.Judge(page.Results(withholdVerdicts(runs)), mustPass, g.AllowInert)
	if err != nil {
		return nil, err
	}
	if len(sets) == 0 { // the variants of a model name no patches
		requireEachPatch(record, p.Subject.Patches, page.Results(runs))
	}
	var leftOut []string
	for _, sc := range p.LeftOut {
		leftOut = append(leftOut, sc.Pos.File)
	}
	RequireNamed(record, g.Named, leftOut)
	recordOwnership(record, ownership)
	for _, result := range ownership.Inert() {
		runs = append(runs, page.Run{Result: result})
	}
	return &GateResult{Ownership: ownership, Runs: runs, Record: record, Omissions: Omissions(&g.CodeSource, g.Scenarios, p)}, nil
}

// requireEachPatch requires that some run has had each patch. Under --variants none, for example, no run has any.
func requireEachPatch(record *verdict.Record, series []checkout.Patch, results []report.Result) {
	for _, patch := range series {
		hasPatch := func(r report.Result) bool {
			lacksAnother := strings.HasPrefix(r.Variant, "without-") && r.Variant != "without-"+patch.Name
			return r.Variant == checkout.All || r.Variant == "only-"+patch.Name || lacksAnother
		}
		if !slices.ContainsFunc(results, hasPatch) {
			item := verdict.Item{Kind: verdict.Requirement, Name: patch.Name + " is applied"}
			record.Set(item, verdict.Unfinished, "no verdict: no run has the patch "+patch.Name+": add all to --variants")
		}
	}
}

// recordOwnership records the runs of a gate, and what it has found about the patches. A planned run that is missing becomes a
// finding, so that the formats of the Ownership agree with the record.
func recordOwnership(record *verdict.Record, o *checkout.Ownership) {
	RecordResults(record, o.Results...)
	for _, f := range o.Findings {
		if f.Check == checkout.CheckInert {
			record.Set(verdict.Item{Kind: verdict.Requirement, Name: f.Patch + " changes a verdict"}, verdict.Failed, f.Text)
		}
	}
	for _, e := range record.Objections() {
		if e.Result == verdict.NotStarted {
			o.Findings = append(o.Findings, checkout.Finding{Check: checkout.CheckRun, Text: e.Name + ", patch set " + e.Setup + ": the run has no result"})
		}
		if e.Result == verdict.Unfinished && e.Kind == verdict.Requirement {
			o.Findings = append(o.Findings, checkout.Finding{Check: checkout.CheckRun, Text: e.Reason})
		}
	}
}

// applyExpectations adds what a gate expects of the runs to what their scenarios do. It returns the names of the scenarios
// that must pass under every patch set. excusesUnfixed reports that a scenario without verdicts is a regression test.
func (g *Gate) applyExpectations(runs []page.Run, p *scenariofiles.Plan, excusesUnfixed bool) (mustPass []string) {
	for cases := range p.ByScenario() {
		sc := cases[0].Scenario
		n := slices.IndexFunc(runs, func(r page.Run) bool { return r.Path != sc.Pos.File })
		if n < 0 {
			n = len(runs)
		}
		own := runs[:n]
		runs = runs[n:]

		isControl := sc.Metadata.Control
		switch {
		case g.isUnrated(sc.Pos.File):
			expectUnpatchedFailures(own)
			tolerateWarnings(own)
			// A control of a pack's model may show a bug of the real program, which is not the fault of a patch.
			isControl = isControl && !failsUnpatched(own)
		case excusesUnfixed && sc.Verdicts.Pos.Line == 0 && !isControl:
			expectFixedFailures(own, p.Subject.Patches)
		}
		if isControl {
			expectGreen(own)
			mustPass = append(mustPass, sc.Metadata.Name)
		}
	}
	return mustPass
}

func (g *Gate) isUnrated(file string) bool {
	return g.Unrated != "" && userfile.Absolute(filepath.Dir(file)) == userfile.Absolute(g.Unrated)
}

// expectUnpatchedFailures marks the runs of one scenario as expected that fail no other checks than the unpatched tree does.
func expectUnpatchedFailures(runs []page.Run) {
	known := map[string]bool{}
	for _, run := range runs {
		for _, c := range run.Checks {
			if run.Variant == checkout.None && !c.OK {
				known[c.Name] = true
			}
		}
	}
	for i := range runs {
		run := &runs[i]
		failsAnother := slices.ContainsFunc(run.Checks, func(c report.Check) bool { return !c.OK && !known[c.Name] })
		if run.Status == "" && !failsAnother {
			run.Expected, run.Unexpected = run.Verdict, ""
		}
	}
}

// tolerateWarnings keeps the verdicts of runs with warnings. The user has not written a pack's scenario, and cannot edit it.
// The gate only demands that no patch breaks it, so it may be about a feature that this revision lacks.
func tolerateWarnings(runs []page.Run) {
	for _, run := range runs {
		for i := range run.Warnings {
			run.Warnings[i].LeavesNoVerdict = false
		}
	}
}

// expectFixedFailures treats the runs of one scenario as those of a regression test. If it passes with the whole series, it may
// fail with fewer patches, provided that it fails without patches too.
func expectFixedFailures(runs []page.Run, series []checkout.Patch) {
	all, none := []string{checkout.All}, []string{checkout.None}
	if len(series) == 1 { // equal sets run once, under either name
		all, none = append(all, "only-"+series[0].Name), append(none, "without-"+series[0].Name)
	}
	passes := func(sets []string) bool {
		return slices.ContainsFunc(runs, func(r page.Run) bool { return r.Green() && slices.Contains(sets, r.Variant) })
	}
	if !passes(all) || passes(none) {
		return
	}
	for i := range runs {
		if runs[i].Status == "" {
			runs[i].Expected, runs[i].Unexpected = runs[i].Verdict, ""
		}
	}
}

func failsUnpatched(runs []page.Run) bool {
	return slices.ContainsFunc(runs, func(run page.Run) bool { return run.Variant == checkout.None && !run.Green() })
}

// expectGreen marks the red runs of a control as unexpected, even if the scenario's verdicts expect them.
func expectGreen(runs []page.Run) {
	for i := range runs {
		if run := &runs[i]; !run.Green() && run.AsExpected() {
			run.Expected, run.Unexpected = report.Pass, "expected green, because the scenario is a control"
		}
	}
}
