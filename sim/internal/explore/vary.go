package explore

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/fixtures"
	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
	"github.com/vmreplay/vmreplay/sim/internal/workload/histories"
	"github.com/vmreplay/vmreplay/sim/internal/world/stop"
	"github.com/vmreplay/vmreplay/sim/report"
	"github.com/vmreplay/vmreplay/sim/search"
	"github.com/vmreplay/vmreplay/sim/story"
)

const (
	// DefaultHistories is how many runs without faults each object of a varied scenario gets.
	DefaultHistories = 150
	// maxLeads is how many histories of each object are searched for faults, and leadShare the part of
	// the budget that each gets.
	maxLeads  = 5
	leadShare = 10
)

// A variation is the search of one scenario and of the histories that are derived from it.
type variation struct {
	*Session
	workload.Variations
	ctx        context.Context
	stop       context.CancelFunc // ends the histories, but no search
	start      *Start
	runner     sim.Runner
	references *oracle.References
	names      workload.Names
	result     *Result
	// searched are the searches so far, each with its report.
	searched []searched
}

type searched struct {
	start  *Start
	report *search.Report
}

// vary runs other histories of a scenario's objects without faults. It then searches the scenario with
// the restart probe, and the histories that reach new code. It adds all reports to result.
func (s *Session) vary(ctx context.Context, start *Start, result *Result) (err error) {
	if len(start.Scenario.Controllers) == 0 {
		return fmt.Errorf("%s: --vary: expected a scenario with a controller to test, found none: add one under controllers", start.Scenario.Pos.File)
	}
	v := &variation{Session: s, ctx: ctx, start: start, result: result, references: oracle.NewReferences(), names: workload.Names{}}
	v.Scenario = start.Scenario
	if v.Text, err = fs.ReadFile(start.Source.FS, start.Source.Name); err != nil {
		return err
	}
	if v.Dir, err = os.MkdirTemp("", "vmreplay-vary"); err != nil {
		return err
	}
	defer os.RemoveAll(v.Dir)
	if start.Tree != nil {
		if v.runner, err = start.Tree.Runner(start.Variant); err != nil {
			return err
		}
	}
	limited, release := stop.After(ctx, s.For)
	defer release()
	v.ctx, v.runner = limited, stop.Runner(limited, v.runner)
	campaign := histories.Campaign{Seed: s.seed(start), Waivers: start.Scenario.Given.Ignore}
	for _, subject := range v.Subjects(v.run(start.Scenario).Trace) {
		campaign.Add(subject, &varied{v, subject})
	}
	untilFirst, cancel := context.WithCancel(v.ctx)
	defer cancel()
	v.stop = cancel
	if err := campaign.Run(untilFirst, s.Histories); err != nil {
		return err
	}
	for _, subject := range campaign.Subjects {
		line, details := subject.Summary()
		result.histories = append(result.histories, finding.Section{Label: finding.LabelHistories, Text: start.Scenario.Metadata.Name + ", " + line, Details: details})
	}
	if len(campaign.Subjects) == 0 {
		text := start.Scenario.Metadata.Name + ": no history was varied, because the controllers request no kind of which the scenario creates an object"
		result.histories = append(result.histories, finding.Section{Label: finding.LabelNotRun, Text: text})
	}
	err = v.searchAll(campaign.Subjects)
	for _, done := range v.searched {
		for _, run := range s.Runs(done.start, done.report) {
			v.relocate(&run.Result)
			result.Runs = append(result.Runs, run)
		}
	}
	return err
}

// relocate makes a result refer to the user's scenario instead of the derived one, whose file is temporary.
func (v *variation) relocate(r *report.Result) {
	r.Path = v.Scenario.Pos.File
	DropTemporary(r, v.Dir)
	for i := range r.Checks {
		c := &r.Checks[i]
		for _, own := range v.Scenario.Expect {
			if own.Name == c.Name {
				c.File, c.Line, c.Column = own.Pos.File, own.Pos.Line, own.Pos.Column
			}
		}
	}
}

func (v *variation) run(scenario *sim.Story) *sim.Result {
	return sim.Run(v.T, scenario, v.start.Variant, sim.Options{Seed: v.seed(v.start), Runner: v.runner, References: v.references})
}

// searchAll searches the scenario itself for faults, and then the best leads of its subjects.
func (v *variation) searchAll(subjects []*histories.Subject) error {
	if v.foundFirst() {
		return nil
	}
	probed, err := v.Probed()
	if err != nil {
		return err
	}
	if err := v.search(v.Scenario.Metadata.Name, probed, v.Options, func(*search.Finding) {}); err != nil {
		return err
	}
	for range maxLeads {
		for _, subject := range subjects {
			if v.over() {
				return nil
			}
			h, err := subject.Novel.Next(v.ctx)
			if err != nil || v.over() {
				return err
			} else if h == nil {
				continue
			}
			o := v.Options
			o.Budget, o.Windows = min(o.Budget, search.DefaultBudget)/leadShare+1, []search.Window{{From: h.From}}
			script := h.Script(&subject.Target)
			name := v.names.New(v.Scenario.Metadata.Name, script)
			text, err := v.YAML(name, script, []map[string]any{oracle.Entry(oracle.RestartChangesNothing)})
			if err == nil {
				err = v.search(name, text, o, func(f *search.Finding) { f.Story = slices.Concat(script.Sentences, f.Story) })
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// over reports whether the time is up, or a finding has ended the search.
func (v *variation) over() bool { return v.ctx.Err() != nil || v.foundFirst() }

// foundFirst reports whether the search is to end at its first new finding, and has one.
func (v *variation) foundFirst() bool {
	return v.Options.First && slices.ContainsFunc(v.searched, func(s searched) bool { return s.report.New() > 0 })
}

// load writes a derived scenario and loads it.
func (v *variation) load(name string, text []byte) (*Start, error) {
	if err := workload.WriteFile(v.Dir, name+".yaml", text); err != nil {
		return nil, err
	}
	loaded, err := v.Selection.Load([]string{filepath.Join(v.Dir, name+".yaml")})
	if err != nil {
		return nil, unloadable{err}
	}
	return &Start{Scenario: loaded[0], Source: story.Source{FS: story.OnDisk(v.Dir), Name: name + ".yaml", Fixtures: fixtures.FS}, Variant: v.start.Variant, Tree: v.start.Tree}, nil
}

// An unloadable error reports that a derived scenario is not valid.
type unloadable struct{ error }

// search searches a derived scenario. describe adapts each finding. Only a search with a result gets a report
// of its own.
func (v *variation) search(name string, text []byte, o search.Options, describe func(*search.Finding)) error {
	start, err := v.load(name, text)
	if err != nil {
		return fmt.Errorf("the variation %s of %s: %w", name, v.Scenario.Pos.File, err)
	}
	q := &Query{Start: start, Options: o, MaxJobs: o.Budget, Quiet: name != v.Scenario.Metadata.Name, Saver: variedSaver{v, describe}}
	q.Options.Known = func(c *search.Cause) bool {
		return slices.ContainsFunc(v.searched, func(s searched) bool {
			return o.Budget > 1 && slices.ContainsFunc(s.report.Findings, func(f search.Finding) bool { return f.ID == c.ID() || slices.Contains(f.FormerIDs, c.ID()) })
		})
	}
	r, err := v.Search(v.ctx, q)
	if r == nil {
		return err
	}
	for i := range r.Findings {
		describe(&r.Findings[i])
	}
	r.Path, r.Gone, r.Missed = v.Scenario.Pos.File, nil, nil
	r.Compare(o.Baseline)
	if v.acceptAcrossHistories(r); name != v.Scenario.Metadata.Name && len(r.Findings)+len(r.Unfinished)+len(r.NoVerdict)+len(r.Gone)+len(r.Missed) == 0 {
		v.result.unreported += r.Schedules.Total()
		return err
	}
	v.searched = append(v.searched, searched{start, r})
	v.result.Reports, v.result.Unsaved = append(v.result.Reports, r), errors.Join(v.result.Unsaved, err)
	return nil
}

// A variedSaver saves the findings of one search of a variation.
type variedSaver struct {
	variation *variation
	describe  func(*search.Finding)
}

func (s variedSaver) Save(running *search.Search, start *Start, f *search.Finding) error {
	described := *f // the search knows the finding by its own ID
	s.describe(&described)
	described.Account.Search = s.variation.searchCommand()
	DropTemporaryText(&described, s.variation.Dir)
	err := s.variation.save(running, start, &described)
	f.File, f.Account, f.Notes, f.Message = described.File, described.Account, described.Notes, described.Message
	return err
}

// searchCommand returns the command that repeats the whole variation.
func (v *variation) searchCommand() string {
	s := v.Session
	flags := s.Selection.Trees.Flags()
	if s.Bound != search.DefaultBound {
		flags = " --bound " + s.Bound.String() + flags
	}
	if s.Options.ByMistake {
		flags = " --by-mistake" + flags
	}
	if s.Options.Budget != Unlimited {
		flags = fmt.Sprintf(" --budget %d", s.Options.Budget) + flags
	}
	return fmt.Sprintf("vmreplay explore %s --variant %s --seed %d --histories %d --depth %d%s",
		report.Quote(v.Scenario.Pos.File), v.start.Variant, v.seed(v.start), s.Histories, s.Options.Depth, flags)
}

// acceptAcrossHistories accepts the findings that the baseline lists under another history of the same
// scenario. Which history shows a cause first depends on the seed, the budget and the code.
func (v *variation) acceptAcrossHistories(r *search.Report) {
	own := v.Scenario.Metadata.Name
	for i := range r.Findings {
		f := &r.Findings[i]
		for _, k := range v.Options.Baseline {
			if f.Known == nil && r.Scenario != own && (k.ID == f.ID || slices.Contains(f.FormerIDs, k.ID)) && strings.HasPrefix(k.Scenario+"-", own+"-") {
				f.Known, f.KnownUnder = &k, ""
			}
		}
	}
}

// varied runs the histories of one object of a scenario. It implements histories.Host.
type varied struct {
	*variation
	subject *workload.Subject
}

func (v *varied) Run(h workload.History) (*sim.Result, error) {
	var expect []map[string]any
	if h.Interval == 0 {
		expect = (&oracle.Checks{Oracles: true}).Expect(oracle.Timing{})
	}
	text, err := v.YAML("history", h.Script(&v.subject.Target), expect)
	if err != nil {
		return nil, err
	}
	start, err := v.load("history", text)
	if _, invalid := errors.AsType[unloadable](err); invalid {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	return v.run(start.Scenario), nil
}

// Found searches the failing history with a budget of one, which confirms, explains and saves it.
func (v *varied) Found(failure *histories.Failure) error {
	script := failure.History.Script(&v.subject.Target)
	name := v.names.New(v.Scenario.Metadata.Name, script)
	text, err := v.YAML(name, script, (&oracle.Checks{Oracles: true, Only: failure.Cause.Check}).Expect(oracle.Timing{}))
	if err != nil {
		return err
	}
	o := v.Options
	o.Budget, o.ByMistake = 1, false // the failure has its ID already
	err = v.search(name, text, o, func(f *search.Finding) { f.ID, f.Cause, f.Story = failure.ID, failure.Cause, script.Sentences })
	if v.foundFirst() {
		v.stop()
	}
	return err
}

func (*varied) Repeated(*histories.Failure) {}
