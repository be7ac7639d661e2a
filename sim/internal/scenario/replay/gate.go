package replay

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/report"
	"github.com/vmreplay/vmreplay/sim/report/page"
	"github.com/vmreplay/vmreplay/sim/tree"
)

// A Gate checks a series of patches against scenarios.
type Gate struct {
	scenario.CodeSource
	Scenarios []string
	// Sets are the kinds of patch set to run, such as "each-out".
	Sets []string
	// AllowInert names the patches that need not change any verdict.
	AllowInert []string
	// Unrated reports that the scenarios have no expected verdicts. A patch set may then fail the checks that the tree
	// fails without patches.
	Unrated bool
}

// A GateResult says which patch fixes which scenario.
type GateResult struct {
	Ownership *tree.Ownership
	Runs      []page.Run
	Verdict   Verdict
}

// Gate runs the scenarios under each patch set.
func (r *PlanRunner) Gate(g *Gate) (*GateResult, error) {
	p, sets, err := g.PlanGate(g.Scenarios, g.Sets)
	if err != nil {
		return nil, err
	}
	defer p.Close()
	runs := r.Run(p.Cases)
	for i, set := range sets {
		runs[i].Variant = set
	}
	mustPass := controls(p.Cases)
	if g.Unrated {
		expectUnpatchedFailures(runs)
		mustPass = passingUnpatched(mustPass, runs)
	} else if len(sets) == 0 {
		expectFixedFailures(runs, p)
	}
	ownership, err := p.Subject.Judge(page.Results(runs), mustPass, g.AllowInert)
	if err != nil {
		return nil, err
	}
	for _, result := range ownership.Inert() {
		runs = append(runs, page.Run{Result: result})
	}
	return &GateResult{Ownership: ownership, Runs: runs, Verdict: verdict(ownership.Results, ownership.OK())}, nil
}

// expectUnpatchedFailures marks the runs as expected that fail no other checks than the unpatched tree does.
func expectUnpatchedFailures(runs []page.Run) {
	known := map[[2]string]bool{} // by scenario and check
	for _, run := range runs {
		for _, c := range run.Checks {
			if run.Variant == tree.None && !c.OK {
				known[[2]string{run.Scenario, c.Name}] = true
			}
		}
	}
	for i := range runs {
		run := &runs[i]
		if run.Status == "" && !slices.ContainsFunc(run.Checks, func(c report.Check) bool { return !c.OK && !known[[2]string{run.Scenario, c.Name}] }) {
			run.Expected, run.Unexpected = run.Verdict, ""
		}
	}
}

// expectFixedFailures treats a scenario without verdicts as a regression test. If it passes with the whole series, it may fail
// with fewer patches, provided that it fails without patches too.
func expectFixedFailures(runs []page.Run, p *scenario.Plan) {
	all, none := []string{tree.All}, []string{tree.None}
	if series := p.Subject.Patches; len(series) == 1 { // equal sets run once, under either name
		all, none = append(all, "only-"+series[0].Name), append(none, "without-"+series[0].Name)
	}
	for cases := range p.ByScenario() {
		own, sc := runs[:len(cases)], cases[0].Scenario
		runs = runs[len(cases):]
		passes := func(sets []string) bool {
			return slices.ContainsFunc(own, func(r page.Run) bool { return r.Green() && slices.Contains(sets, r.Variant) })
		}
		if sc.Verdicts.Pos.Line > 0 || sc.Metadata.Control || !passes(all) || passes(none) {
			continue
		}
		for i := range own {
			if own[i].Status == "" {
				own[i].Expected, own[i].Unexpected = own[i].Verdict, ""
			}
		}
	}
}

// passingUnpatched removes the scenarios that fail without patches. A control of a pack's model may show a bug of the real
// program, which is not the fault of a patch.
func passingUnpatched(scenarios []string, runs []page.Run) []string {
	return slices.DeleteFunc(scenarios, func(name string) bool {
		return slices.ContainsFunc(runs, func(run page.Run) bool { return run.Scenario == name && run.Variant == tree.None && !run.Green() })
	})
}

// controls returns the names of the control scenarios, which must pass under every patch set.
func controls(cases []scenario.PlannedRun) []string {
	var names []string
	for _, c := range cases {
		if c.Scenario.Metadata.Control {
			names = append(names, c.Scenario.Metadata.Name)
		}
	}
	return slices.Compact(names)
}
