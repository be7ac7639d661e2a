package diff

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/command/saved"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/page"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/replay"
	"github.com/vmreplay/vmreplay/sim/internal/search/similar"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// A Proof says whether each of some scenarios is red on the base and green on the working tree.
type Proof struct {
	// Base is the hash of the commit that was compared with.
	Base      string         `json:"base"`
	Proven    bool           `json:"proven"`
	Scenarios []ScenarioPair `json:"scenarios"`
	// Runs are the runs on the working tree, for the report files. A run that proves nothing is unexpected.
	Runs []page.Run `json:"-"`
	// Record passes if each scenario is proven.
	Record *verdict.Record `json:"-"`

	baseName string
	gaps     []string
	warnings int
	// suiteFindings counts those among the Scenarios that are findings of suites.
	suiteFindings int
}

// A ScenarioPair is one scenario on both revisions. For the finding of a suite, Scenario is its ID.
type ScenarioPair struct {
	Scenario string  `json:"scenario"`
	Path     string  `json:"path"`
	Outcome  outcome `json:"outcome"`
	// Message explains the outcome, and says what to do.
	Message string `json:"message"`
	// OnBase and Here are the failed checks.
	OnBase  []FailedScenario `json:"onBase"`
	Here    []FailedScenario `json:"here"`
	Remarks []string         `json:"remarks,omitempty"`
	Replay  string           `json:"replay,omitempty"`
	// Nearby counts the similar schedules that ran on the working tree.
	Nearby *similar.Attempts `json:"nearby,omitempty"`

	remarksComeFirst bool
}

// A FailedScenario is a failed check, or the reason why a run has no verdict.
type FailedScenario struct {
	Check   string `json:"check"`
	Message string `json:"message"`
}

// Prove runs what args name on both revisions: scenarios, and the findings of scenarios and suites. Similar schedules follow
// each one that passes.
func (c *WorkingChange) Prove(ctx context.Context, args []string) (*Proof, error) {
	if len(args) == 0 || slices.Contains(args, "") {
		return nil, errors.New("--prove: expected a scenario or a finding, found an empty argument: check the variable that should hold it")
	}
	scenarios, suiteFindings, err := sortArguments(args, &c.Search.Selection.Trees)
	if err != nil {
		return nil, err
	}
	if c.Repository.IsCheckedOut(ctx, c.Base) {
		return nil, fmt.Errorf("--prove: expected a base without the fix, found that the working tree is %s: name the commit before the fix, such as HEAD~1", c.Base)
	}
	defer c.Close()
	open := c.openQuietly
	if len(scenarios) == 0 { // a suite needs no operator
		open = c.copyBase
	}
	if err := open(ctx); err != nil {
		return nil, err
	}
	proof := &Proof{Base: c.Base.Commit, baseName: c.Base.String(), gaps: c.files.Gaps(), Record: verdict.NewRecord()}
	if len(scenarios) > 0 {
		if err := c.proveScenarios(ctx, proof, scenarios); err != nil {
			return nil, err
		}
	}
	for _, arg := range suiteFindings {
		if err := c.proveSuiteFinding(ctx, proof, arg); err != nil {
			return nil, err
		}
	}
	proof.Proven = proof.Record.Passed()
	return proof, nil
}

// sortArguments returns the files, folders and names of the scenarios among args, and the findings of suites. It gives
// trees the real neighbours with which a finding was made.
func sortArguments(args []string, trees *scenariofiles.Trees) (scenarios []string, suiteFindings []saved.Argument, _ error) {
	all, err := saved.AnyFinding.ResolveAll(args)
	if err != nil {
		return nil, nil, err
	}
	for _, arg := range all {
		switch arg.Kind {
		case saved.SuiteFinding:
			suiteFindings = append(suiteFindings, arg)
		case saved.ScenarioFinding: // the other settings of its search are not used, because they describe only one revision
			var search scenariofiles.Selection
			paths, _, err := saved.ScenarioFiles(&search, []string{arg.Text})
			if err != nil {
				return nil, nil, err
			}
			for name, dir := range search.Trees.RealChoice().Folders() {
				trees.RealChoice().Add(name, dir)
			}
			scenarios = append(scenarios, paths...)
		default:
			scenarios = append(scenarios, arg.Text)
		}
	}
	return scenarios, suiteFindings, nil
}

// coloursOf describes the outcomes whose usual advice is wrong if the simulation ignores a part of the scenario.
var coloursOf = map[outcome]string{
	redOnBoth:   "red on both revisions",
	greenOnBoth: "green on both revisions",
	inverted:    "green on the base, red here",
	redNearby:   "red on the base, and red here with a similar schedule",
}

func (c *WorkingChange) proveScenarios(ctx context.Context, proof *Proof, args []string) error {
	p, err := c.openPair(ctx, args)
	if err != nil {
		return err
	}
	for i := range p.head.cases {
		after, err := p.head.run(i, c.Search.Seed)
		if err != nil {
			return err
		}
		before, err := p.base.run(i, c.Search.Seed)
		allowEitherSchema(before, after)
		both := p.searchNearby(i, before, after)
		of := &p.head.cases[i]
		t := ScenarioPair{Scenario: of.Scenario.Metadata.Name, Path: p.path(of), Here: p.failures(both.head.Run), Replay: p.showCommand(of)}
		warnings := replay.WarningsOf(both.head)
		proof.warnings += len(warnings)
		t.Remarks = slices.Concat(both.remarks(), warnings)
		if of.Cast != "" {
			t.Remarks = append(t.Remarks, of.Cast)
		}
		isSavedFinding := of.Scenario.Grace > 0
		if both.head.FailsNearby() && !isSavedFinding { // show would run only the schedule as it is written, which passes
			t.Replay = ""
			t.Remarks = append(t.Remarks, "for every step of that similar schedule, add --report html=FILE to this command")
		}
		t.Outcome = both.outcome()
		if colours, hasAdvice := coloursOf[t.Outcome]; hasAdvice && replay.IgnoresInput(both.head) {
			t.Message = colours + ", but the simulation ignores a part of the scenario. Resolve the warning below first"
			t.remarksComeFirst = true
		}
		if t.Outcome == proven && len(replay.Untested(both.head, both.base.Run.Failed()...)) > 0 {
			t.Outcome = noVerdict
			t.Message = "a part of the scenario was not tested, so the proof may be wrong. Resolve the warning below first"
			t.remarksComeFirst = true
		}
		t.Nearby = both.head.Attempts
		if err != nil {
			t.OnBase = []FailedScenario{{"scenario", err.Error()}}
		} else {
			t.OnBase = p.failures(both.base.Run)
		}
		if ctx.Err() != nil {
			return ctx.Err()
		}
		proof.add(t, c.Search.Reports.Replayed(both.head))
	}
	for _, path := range p.leftOut {
		t := ScenarioPair{Scenario: nameOf(path), Path: path, Outcome: notRun, OnBase: []FailedScenario{}, Here: []FailedScenario{}}
		proof.add(t, page.Run{Result: report.Result{Scenario: t.Scenario, Verdict: report.Fail}})
	}
	return nil
}

func (p *Proof) add(t ScenarioPair, run page.Run) {
	t.Message = cmp.Or(t.Message, explanations[t.Outcome])
	run.Path, run.Replay, run.Expected, run.Unexpected = t.Path, t.Replay, report.Pass, t.Message
	item := replay.ItemOf(run.Result)
	switch t.Outcome {
	case proven:
		run.Unexpected = ""
		p.Record.Set(item, verdict.Passed, "")
	case noVerdict, untraced:
		p.Record.Set(item, verdict.Unreliable, t.Message)
	default:
		p.Record.Set(item, verdict.Failed, t.Message)
	}
	p.Scenarios, p.Runs = append(p.Scenarios, t), append(p.Runs, run)
}

func (p *pair) failures(r *run.Result) []FailedScenario {
	all := []FailedScenario{}
	if r.Status != run.Judged {
		return append(all, FailedScenario{string(r.Status), p.files.Relative(r.Detail)})
	}
	for _, c := range r.Checks {
		if !c.OK {
			all = append(all, FailedScenario{c.Name, p.files.Relative(c.Message)})
		}
	}
	if r.Red() && len(r.Remarks) > 0 { // such as an event that the API server has rejected
		all = append(all, FailedScenario{"note", p.files.Relative(strings.Join(r.Remarks, "\n"))})
	}
	return all
}
