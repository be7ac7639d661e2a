package pipeline

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history/generate"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/stop"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator"
	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/explore"
	"github.com/vmreplay/vmreplay/sim/internal/search/simulate"
	"github.com/vmreplay/vmreplay/sim/internal/util/shellword"
)

const (
	// DefaultVariations is how many runs without faults each object of a varied scenario gets.
	DefaultVariations = 150
	// maxNovel is how many novel histories of each object are searched for faults. Each gets the budget divided by
	// novelShare.
	maxNovel   = 5
	novelShare = 10
)

// Varied is the strategy of explore --vary. It runs other histories of a written scenario's objects without faults. It
// then searches the scenario with the restart probe, and the novel histories. It implements explore.Strategy.
type Varied struct{ Session *explore.Session }

// A variedSearch is the work of Varied on one scenario.
type variedSearch struct {
	session    *explore.Session
	derivation *Derivation
	result     *explore.SessionResult
	// ctx ends at the time limit. stopHistories ends the histories, but no search for faults.
	ctx           context.Context
	stopHistories context.CancelFunc

	// programs run the controllers, or are nil for built-in ones.
	programs   run.Runner
	references *oracle.References
	campaign   generate.Campaign
	names      action.Names
	findings   finding.Set
	// foundFirst reports that the search is to end at its first new finding, and has one.
	foundFirst bool
}

// Search varies and searches one scenario.
func (vd Varied) Search(ctx context.Context, start *explore.Seed, result *explore.SessionResult) error {
	s := vd.Session
	if len(start.Scenario.Controllers) == 0 {
		return fmt.Errorf("%s: --vary: expected a scenario with a controller to test, found none: add one under controllers", start.Scenario.Pos.File)
	}
	dir, err := os.MkdirTemp("", "vmreplay-vary")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	v := &variedSearch{
		session: s, result: result, references: oracle.NewReferences(), names: action.Names{},
		campaign: generate.Campaign{Seed: s.SeedOf(start), Waivers: start.Scenario.Given.Ignore},
		findings: finding.Set{Baseline: s.Options.Baseline},
	}
	if v.derivation, err = Derive(s, start, dir, vd.command(start)); err != nil {
		return err
	}
	if start.Tree != nil {
		if v.programs, err = start.Tree.Runner(start.Variant); err != nil {
			return err
		}
	}
	limited, release := stop.After(ctx, s.For)
	defer release()
	v.ctx, v.programs = limited, stop.Runner(limited, v.programs)
	if err := v.runHistories(start); err != nil || v.foundFirst {
		return err
	}
	probed, err := v.derivation.Probed()
	if err != nil {
		return err
	}
	if err := v.search(start.Scenario.Metadata.Name, probed, s.OptionsFor(start), AddedHistory{}); err != nil {
		return err
	}
	return new(loop.Loop).Do(v.ctx, v.searchNovel)
}

// command returns the command that repeats the whole search of a scenario.
func (vd Varied) command(start *explore.Seed) string {
	s := vd.Session
	flags := s.Selection.Trees.Flags()
	if !s.AwaitsRetries {
		flags = " --bound " + s.Bound.String() + flags
	}
	if s.Options.ByMistake {
		flags = " --by-mistake" + flags
	}
	if s.Options.Budget != explore.Unlimited {
		flags = fmt.Sprintf(" --budget %d", s.Options.Budget) + flags
	}
	return fmt.Sprintf("vmreplay explore %s --variant %s --seed %d --histories %d --depth %d%s",
		shellword.Quote(start.Scenario.Pos.File), start.Variant, s.SeedOf(start), s.Histories, s.Options.Depth, flags)
}

// run runs the scenario or one of its variations without faults.
func (v *variedSearch) run(start *explore.Seed, c loop.Case) *run.Result {
	return simulate.Case(v.session.T, start.Scenario, start.Variant, simulator.Options{Runner: v.programs, References: v.references}, c)
}

// runHistories runs the histories of the scenario's objects, and says in the result what they exercised.
func (v *variedSearch) runHistories(start *explore.Seed) error {
	for _, subject := range v.derivation.Subjects(v.run(start, loop.Case{Seed: v.campaign.Seed}).Trace) {
		v.campaign.Add(subject, variedObject{v, subject})
	}
	untilFirst, cancel := context.WithCancel(v.ctx)
	defer cancel()
	v.stopHistories = cancel
	err := new(loop.Loop).Do(untilFirst, func(t *loop.T) { // runs of built-in controllers cannot overlap in one process
		t.Triage = reportVariation
		t.Observe = func(t *loop.T, _ loop.Case, r loop.CaseResult) (again bool) {
			if _, invalid := errors.AsType[unloadableError](r.Err); !invalid {
				t.Check(r.Err)
			}
			return false
		}
		v.campaign.Create(t, v.session.Histories)
		v.campaign.Start()
	})
	if err != nil {
		return err
	}
	name := start.Scenario.Metadata.Name
	for _, subject := range v.campaign.Subjects {
		line, details := subject.Summary()
		v.result.Sections = append(v.result.Sections, render.Section{Label: render.LabelHistories, Text: name + ", " + line, Details: details})
	}
	if len(v.campaign.Subjects) == 0 {
		text := name + ": no history was varied, because the controllers request no kind of which the scenario creates an object"
		v.result.Sections = append(v.result.Sections, render.Section{Label: render.LabelNotRun, Text: text})
	}
	return nil
}

// searchNovel searches the best novel histories of each object for faults. The objects take turns.
func (v *variedSearch) searchNovel(t *loop.T) {
	for range maxNovel {
		for _, subject := range v.campaign.Subjects {
			novel := subject.Novel.Take()
			if novel == nil || v.foundFirst {
				continue
			}
			if subject.Novel.Shrink(t, novel); t.Stopped() {
				return
			}
			o := v.session.Options
			o.Budget, o.Windows = min(o.Budget, finding.DefaultBudget)/novelShare+1, []faults.Window{{From: novel.From}}
			expect := []map[string]any{oracle.Entry(oracle.RestartChangesNothing)}
			t.Check(v.searchHistory(novel.Script(&subject.Target), expect, o, nil))
		}
	}
}

// searchHistory searches the variation with a script and with the given checks. failure may be nil.
func (v *variedSearch) searchHistory(script *action.Script, expect []map[string]any, o faults.Options, failure *finding.Claim) error {
	name := v.names.New(v.derivation.Scenario.Metadata.Name, script)
	text, err := v.derivation.YAML(name, script, expect)
	if err != nil {
		return err
	}
	return v.search(name, text, o, AddedHistory{Sentences: script.Sentences, Failure: failure})
}

// search searches a variation for faults. A history gets a report only if its search has something to say.
func (v *variedSearch) search(name string, text []byte, o faults.Options, added AddedHistory) error {
	original := v.derivation.Scenario
	start, err := v.derivation.Load(name, text)
	if err != nil {
		return fmt.Errorf("the variation %s of %s: %w", name, original.Pos.File, err)
	}
	isHistory := name != original.Metadata.Name
	// A search with a budget of one has to report its only run, even if an earlier search has shown the same cause.
	o.Known = func(c *cause.Cause) bool { return o.Budget > 1 && v.findings.WithID(c.ID()) != nil }
	q := v.session.Query(start, o)
	q.Workers.Jobs = min(q.Workers.Jobs, cmp.Or(o.Budget, finding.DefaultBudget))
	if isHistory {
		q.Meter = nil
	}
	lacksCapabilities := false
	q.Lacks = func(missing capability.MissingSet) {
		lacksCapabilities = true
		v.result.AddMissing(missing)
	}
	r, err := v.derivation.Search(v.ctx, start, q, added)
	if r == nil {
		return err
	}
	v.findings.AddVariation(r, original.Metadata.Name)
	if lacksCapabilities { // an accepted finding may be one that this binary cannot show
		r.Gone = nil
		r.Missed = nil
	}
	if isHistory && len(r.Findings)+len(r.NoVerdict)+len(r.Gone)+len(r.Missed) == 0 {
		v.result.Unreported += r.Schedules.Total()
		return err
	}
	v.derivation.AddTo(v.result, start, r, err)
	if o.First && r.New() > 0 {
		v.foundFirst = true
		v.stopHistories()
	}
	return nil
}

// A variedObject runs the histories of one object of a scenario. It implements loop.World.
type variedObject struct {
	search  *variedSearch
	subject *action.Subject
}

func (variedObject) Identify(*action.History) string { return "" }

func (o variedObject) Load(c loop.Case) func() loop.CaseResult {
	var expect []map[string]any
	if c.History.Interval == 0 {
		expect = (&oracle.Checks{Oracles: true, Only: c.History.Oracle}).Expect(oracle.Timing{})
	}
	d := o.search.derivation
	var start *explore.Seed
	text, err := d.YAML("history", c.History.Script(&o.subject.Target), expect)
	if err == nil {
		start, err = d.Load("history", text)
	}
	return func() loop.CaseResult {
		if err != nil {
			return loop.Skipped(err)
		}
		return loop.CaseResult{Result: o.search.run(start, c)}
	}
}

// reportVariation is triage for a history of a variedObject. It searches the history with a budget of one, which confirms,
// explains and saves the failure.
func reportVariation(t *loop.T, v loop.Violation) loop.Disposition {
	o := v.Case.World.(variedObject)
	options := o.search.session.Options
	options.Budget, options.ByMistake = 1, false // the failure has its ID already
	expect := (&oracle.Checks{Oracles: true, Only: v.Check}).Expect(oracle.Timing{})
	t.Check(o.search.searchHistory(v.Case.History.Script(&o.subject.Target), expect, options, v.Claim))
	return loop.Disposition{ID: v.Claim.ID}
}
