package strategy

import (
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/vmreplay/vmreplay/sim/internal/campaign"
	"github.com/vmreplay/vmreplay/sim/internal/explore"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/internal/triage"
	"github.com/vmreplay/vmreplay/sim/internal/workload/histories"
	"github.com/vmreplay/vmreplay/sim/internal/world/stop"
	"github.com/vmreplay/vmreplay/sim/report"
	"github.com/vmreplay/vmreplay/sim/search"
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
	derivation *explore.Derivation
	result     *explore.Result
	// ctx ends at the time limit. stopHistories ends the histories, but no search for faults.
	ctx           context.Context
	stopHistories context.CancelFunc

	runner campaign.Runner
	// programs run the controllers, or are nil for built-in ones.
	programs   simrun.Runner
	references *oracle.References
	campaign   histories.Campaign
	names      history.Names
	findings   triage.Findings
	// foundFirst reports that the search is to end at its first new finding, and has one.
	foundFirst bool
}

// Search varies and searches one scenario.
func (vd Varied) Search(ctx context.Context, start *explore.Start, result *explore.Result) error {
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
		session: s, result: result, runner: campaign.Runner{T: s.T}, references: oracle.NewReferences(), names: history.Names{},
		campaign: histories.Campaign{Seed: s.SeedOf(start), Waivers: start.Scenario.Given.Ignore},
		findings: triage.Findings{Baseline: s.Options.Baseline},
	}
	if v.derivation, err = s.Derive(start, dir, vd.command(start)); err != nil {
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
	if err := v.search(start.Scenario.Metadata.Name, probed, s.Options, explore.Addition{}); err != nil {
		return err
	}
	return v.searchNovel()
}

// command returns the command that repeats the whole search of a scenario.
func (vd Varied) command(start *explore.Start) string {
	s := vd.Session
	flags := s.Selection.Trees.Flags()
	if s.Bound != search.DefaultBound {
		flags = " --bound " + s.Bound.String() + flags
	}
	if s.Options.ByMistake {
		flags = " --by-mistake" + flags
	}
	if s.Options.Budget != explore.Unlimited {
		flags = fmt.Sprintf(" --budget %d", s.Options.Budget) + flags
	}
	return fmt.Sprintf("vmreplay explore %s --variant %s --seed %d --histories %d --depth %d%s",
		report.Quote(start.Scenario.Pos.File), start.Variant, s.SeedOf(start), s.Histories, s.Options.Depth, flags)
}

// run runs the scenario or one of its variations without faults.
func (v *variedSearch) run(start *explore.Start) *simrun.Result {
	return v.runner.Run(campaign.Case{Scenario: campaign.LoadedOf(start, v.programs), Seed: v.campaign.Seed, References: v.references})
}

// runHistories runs the histories of the scenario's objects, and says in the result what they exercised.
func (v *variedSearch) runHistories(start *explore.Start) error {
	for _, subject := range v.derivation.Subjects(v.run(start).Trace) {
		v.campaign.Add(subject, variedObject{v, subject})
	}
	untilFirst, cancel := context.WithCancel(v.ctx)
	defer cancel()
	v.stopHistories = cancel
	if err := v.campaign.Run(untilFirst, v.session.Histories); err != nil {
		return err
	}
	name := start.Scenario.Metadata.Name
	for _, subject := range v.campaign.Subjects {
		line, details := subject.Summary()
		v.result.Sections = append(v.result.Sections, finding.Section{Label: finding.LabelHistories, Text: name + ", " + line, Details: details})
	}
	if len(v.campaign.Subjects) == 0 {
		text := name + ": no history was varied, because the controllers request no kind of which the scenario creates an object"
		v.result.Sections = append(v.result.Sections, finding.Section{Label: finding.LabelNotRun, Text: text})
	}
	return nil
}

// searchNovel searches the best novel histories of each object for faults.
func (v *variedSearch) searchNovel() error {
	for _, subject := range v.campaign.Turns(v.ctx, maxNovel) {
		if v.foundFirst {
			break
		}
		novel, err := subject.Novel.Next(v.ctx)
		if err != nil || v.ctx.Err() != nil {
			return err
		} else if novel == nil {
			continue
		}
		o := v.session.Options
		o.Budget, o.Windows = min(o.Budget, search.DefaultBudget)/novelShare+1, []search.Window{{From: novel.From}}
		expect := []map[string]any{oracle.Entry(oracle.RestartChangesNothing)}
		if err := v.searchHistory(novel.Script(&subject.Target), expect, o, nil); err != nil {
			return err
		}
	}
	return nil
}

// searchHistory searches the variation with a script and with the given checks. failure may be nil.
func (v *variedSearch) searchHistory(script *history.Script, expect []map[string]any, o search.Options, failure *histories.Failure) error {
	name := v.names.New(v.derivation.Scenario.Metadata.Name, script)
	text, err := v.derivation.YAML(name, script, expect)
	if err != nil {
		return err
	}
	return v.search(name, text, o, explore.Addition{Sentences: script.Sentences, Failure: failure})
}

// search searches a variation for faults. A history gets a report only if its search has something to say.
func (v *variedSearch) search(name string, text []byte, o search.Options, added explore.Addition) error {
	original := v.derivation.Scenario
	start, err := v.derivation.Load(name, text)
	if err != nil {
		return fmt.Errorf("the variation %s of %s: %w", name, original.Pos.File, err)
	}
	isHistory := name != original.Metadata.Name
	// A search with a budget of one has to report its only run, even if an earlier search has shown the same cause.
	o.Known = func(c *search.Cause) bool { return o.Budget > 1 && v.findings.WithID(c.ID()) != nil }
	r, err := v.derivation.Search(v.ctx, explore.Query{Start: start, Options: o, MaxJobs: o.Budget, Quiet: isHistory}, added)
	if r == nil {
		return err
	}
	v.findings.AddVariation(r, original.Metadata.Name)
	if isHistory && len(r.Findings)+len(r.Unfinished)+len(r.NoVerdict)+len(r.Gone)+len(r.Missed) == 0 {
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

// A variedObject runs the histories of one object of a scenario. It implements histories.Host.
type variedObject struct {
	search  *variedSearch
	subject *history.Subject
}

func (o variedObject) Run(h history.History) (*simrun.Result, error) {
	var expect []map[string]any
	if h.Interval == 0 {
		expect = (&oracle.Checks{Oracles: true, Only: h.Oracle}).Expect(oracle.Timing{})
	}
	d := o.search.derivation
	text, err := d.YAML("history", h.Script(&o.subject.Target), expect)
	if err != nil {
		return nil, err
	}
	start, err := d.Load("history", text)
	if _, invalid := errors.AsType[explore.UnloadableError](err); invalid {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	return o.search.run(start), nil
}

// Found searches the failing history with a budget of one, which confirms, explains and saves the failure.
func (o variedObject) Found(failure *histories.Failure) error {
	options := o.search.session.Options
	options.Budget, options.ByMistake = 1, false // the failure has its ID already
	expect := (&oracle.Checks{Oracles: true, Only: failure.Cause.Check}).Expect(oracle.Timing{})
	return o.search.searchHistory(failure.History.Script(&o.subject.Target), expect, options, failure)
}

func (variedObject) Repeated(*histories.Failure) {}
