package explore

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/fixtures"
	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/page"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/stop"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator"
	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/replay"
	"github.com/vmreplay/vmreplay/sim/internal/search/simulate"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
	"github.com/vmreplay/vmreplay/sim/internal/util/wholefile"
)

// Unlimited is the budget of a search that only its time limit ends.
const Unlimited = 1_000_000_000

// OperatorBound is how long an operator may take to converge after the last fault. Some requeue
// only after minutes.
const OperatorBound = 5 * time.Minute

// workersPerCore bounds Jobs. Each worker costs memory and about a second of CPU at start, and
// more workers than cores are no faster.
const workersPerCore = 4

// A Session searches one scenario after another with the same settings.
type Session struct {
	// T is needed only to create synctest bubbles.
	T         *testing.T
	Selection scenariofiles.Selection
	Options   faults.Options
	Seed      uint64
	// Bound is the virtual time after the last fault within which every check must hold.
	Bound time.Duration
	// AwaitsRetries is as in faults.Setting. It is not set if the user has chosen Bound.
	AwaitsRetries bool
	// For limits the real time of each scenario's search; 0 means no limit.
	For  time.Duration
	Jobs int
	// Histories is how many other histories of each object run without faults. The Strategy applies it.
	Histories int
	// Out is the folder for findings and journals. If it is "", findings are saved in the user's cache.
	Out string
	// Saves keeps the findings in the project's usual folder, which the command then chooses.
	Saves  bool
	Resume bool
	// Baseline is the path of the baseline file, and UpdateBaseline reports that the caller is
	// going to update it.
	Baseline       string
	UpdateBaseline bool
	// FailOn is the mildest consequence for which a new finding fails the search. If it is zero, every one does.
	FailOn consequence.Level
	// Coverage is the folder for coverage counters, or "".
	Coverage string
	Reports  replay.Reports
	// Layout says how findings are rendered while a search runs.
	Layout render.Layout
	// Meter, if set, is called before each search. It returns functions that show its progress
	// and its end.
	Meter func(scenario string, limit time.Duration) (show func(faults.SearchProgress), done func())

	prepared time.Time // when Prepare ran, which is before any build
	journals faults.Journals
}

// Prepare reads the baseline, and checks before any search that the findings can be saved.
func (s *Session) Prepare() (err error) {
	s.prepared = time.Now()
	if s.Resume && s.Out == "" {
		return errors.New("--resume: expected --out with the folder of the search that was interrupted")
	}
	if s.Options.Baseline, err = finding.OpenBaseline(s.Baseline, s.UpdateBaseline); err != nil {
		return err
	}
	if s.Out != "" {
		if err := wholefile.CheckFolder(s.Out); err != nil {
			return fmt.Errorf("%s: %w", s.folderFlag(), err)
		}
	}
	s.Jobs = min(s.Jobs, s.Options.Budget, workersPerCore*runtime.NumCPU())
	return prepareCoverage(s.Coverage)
}

// folderFlag returns the flag that has chosen Out.
func (s *Session) folderFlag() string {
	if s.Saves {
		return "--save"
	}
	return "--out"
}

// A SessionResult holds the reports of a session.
type SessionResult struct {
	Reports []*finding.Report
	// Runs are what the report files show, if any were requested.
	Runs []page.Run
	// Unsaved is the error, if any, that kept findings or journals from being written. The reports
	// are valid in spite of it.
	Unsaved error
	// Summary is what the user reads at the end.
	Summary *render.Summary
	// Planned holds the searches and the requirements, such as a minimum of coverage. Session.Judge adds the findings.
	Planned verdict.Record
	// Outcome is set by Conclude.
	Outcome JSONOutcome
	// BaselineScope is the scope of the entries that an update of the baseline adds.
	BaselineScope finding.BaselineScope

	// Sections are what a Strategy adds to the summary, and Unreported counts the schedules of its searches that
	// have no report.
	Sections   []render.Section
	Unreported int

	// missing holds the capabilities that the binaries of any search lack.
	missing capability.MissingSet
}

// AddMissing records capabilities that the summary is to name, each once.
func (r *SessionResult) AddMissing(missing capability.MissingSet) {
	for _, c := range missing {
		r.missing = r.missing.With(c)
	}
}

// Run searches the scenarios in paths until ctx ends. The project may have other scenarios, so
// Run never calls a baseline entry without a scenario gone, and asks for entries that name one.
func (s *Session) Run(ctx context.Context, paths []string, strategy Strategy) (*SessionResult, error) {
	starts, plan, err := s.planStarts(paths)
	if err != nil {
		return nil, err
	}
	defer plan.Close()
	for i := range starts {
		if err := simulator.CheckExpressions(starts[i].Scenario); err != nil { // the search would find nothing
			return nil, err
		}
	}
	result, searched := SessionResult{BaselineScope: finding.PerScenario}, 0
	for _, text := range replay.Omissions(&s.Selection.CodeSource, paths, plan) {
		result.Sections = append(result.Sections, render.Section{Label: render.LabelNotRun, Text: text})
	}
	for i := range starts {
		result.Planned.Plan(starts[i].item())
	}
	var requirements []func() // they need the summary
	for i := range starts {
		searched++
		before := len(result.Reports)
		limited, release := stop.After(ctx, s.For)
		plain := s.runPlain(limited, plan.Cases[i])
		starts[i].failsAsWritten = plain.failure != ""
		starts[i].neverApplied = plain.neverApplied
		err := strategy.Search(limited, &starts[i], &result)
		release()
		if err != nil {
			return nil, errors.Join(err, s.Close(false))
		}
		reports := result.Reports[before:]
		result.recordSearch(starts[i].item(), reports)
		requirements = append(requirements, func() { result.requirePlainRun(&starts[i], plain, reports) })
		if ctx.Err() != nil || s.Options.First && slices.ContainsFunc(reports, func(r *finding.Report) bool { return r.New() > 0 }) {
			break
		}
	}
	if s.Baseline != "" {
		result.Runs = NewFirst(result.Runs)
	}
	result.Unsaved = errors.Join(result.Unsaved, s.Close(ctx.Err() == nil))
	s.summarize(&result, starts[:searched])
	for _, require := range requirements {
		require()
	}
	result.RequireReached()
	return &result, nil
}

// summarize sets the summary of a result.
func (s *Session) summarize(result *SessionResult, searched []Seed) {
	summary := finding.Summarize(result.Reports)
	summary.Scenarios, summary.Schedules = len(searched), summary.Schedules+result.Unreported
	summary.Sections = slices.Concat(summary.Sections, realPrograms(searched), result.Sections, sparedStartUps(searched))
	if len(result.missing) > 0 {
		summary.Sections = append(summary.Sections, render.Section{Label: render.LabelNotRun, Text: result.missing.Explain()})
	}
	result.Summary = summary
	if slices.ContainsFunc(result.Reports, endedBeforeFirstRun) {
		summary.Nothing = noVerdict
	}
	if fresh, _, _ := summary.Counts(); fresh == 0 || s.UpdateBaseline {
		return
	}
	if summary.SuggestReplay(searched[0].Tree != nil); s.Out == "" {
		summary.Next = append(summary.Next, "add --save to keep each finding as a regression test")
	}
	if s.Baseline != "" {
		summary.Next = append(summary.Next, "fix the new findings, or accept them with --update-baseline")
	}
}

// A Strategy decides which searches a scenario file gets.
type Strategy interface {
	// Search makes the searches of one scenario, and adds their reports to result.
	Search(ctx context.Context, start *Seed, result *SessionResult) error
}

// AsWritten is the strategy that searches only the scenario itself.
type AsWritten struct{ Session *Session }

// Search implements Strategy.
func (w AsWritten) Search(ctx context.Context, start *Seed, result *SessionResult) error {
	s := w.Session
	o := s.OptionsFor(start)
	o.EndsIfRed = s.FailOn == 0 && !s.UpdateBaseline // otherwise the command may pass, and must have searched
	o.FailsAsWritten = start.failsAsWritten
	o.NeverApplied = start.neverApplied
	o.Memory = s.openMemory(start, result)
	q := s.Query(start, o)
	q.Lacks = result.AddMissing
	var unsaved error
	q.Found = func(running *faults.Search, f *finding.Finding) {
		if unsaved == nil { // report a full disk once
			unsaved = s.Save(running, start, f)
		}
	}
	r, err := faults.Drive(ctx, q)
	if err != nil {
		return err
	}
	saveMemory(result, start, o.Memory)
	if r.IsRedAsWritten {
		text := r.Scenario + " was not searched, because it fails without any added fault: correct the code or the scenario first"
		result.Sections = append(result.Sections, render.Section{Label: render.LabelNotRun, Text: text})
	}
	if r.Of > 1 {
		r.Source, err = start.digest()
		if err != nil {
			return err
		}
	}
	result.Reports, result.Unsaved = append(result.Reports, r), errors.Join(result.Unsaved, unsaved)
	result.Runs = append(result.Runs, s.Runs(start, r)...)
	return nil
}

// Query returns the search of a scenario with the session's seed, time limit, workers, journals and meter. The caller
// says what becomes of the findings, and passes the query to faults.Drive.
func (s *Session) Query(start *Seed, o faults.Options) *faults.Query {
	o.Fixtures = fixtures.FS
	q := &faults.Query{
		Setting:  faults.Setting{Scenario: start.Scenario, Variant: start.Variant, Seed: s.SeedOf(start), Bound: s.Bound, AwaitsRetries: s.AwaitsRetries, Tree: start.Tree},
		Simulate: simulate.Programs(s.T), Options: o, For: s.For,
		Workers: faults.Workers{Jobs: s.Jobs, Command: s.workerCommand, WriteCoverage: s.Coverage != "", Warnings: s.Selection.Trees.Warnings},
	}
	if s.Out != "" {
		s.journals.Dir, s.journals.Resume = s.Out, s.Resume
		q.Journals = &s.journals
	}
	if s.Meter != nil {
		q.Meter = func() (func(faults.SearchProgress), func()) { return s.Meter(start.Scenario.Metadata.Name, s.For) }
	}
	return q
}

// Close closes the journals of the session's searches, as faults.Journals.Close does.
func (s *Session) Close(complete bool) error { return s.journals.Close(complete) }

// SeedOf returns the scenario's own seed, or else the session's.
func (s *Session) SeedOf(start *Seed) uint64 {
	if own := start.Scenario.Seed; own != nil {
		return *own
	}
	return s.Seed
}

// StoppedBy says for a summary what has ended a search early, or returns "".
func StoppedBy(interrupted, expired bool) string {
	switch {
	case interrupted:
		return "before the interrupt"
	case expired:
		return "within the time limit"
	}
	return ""
}
