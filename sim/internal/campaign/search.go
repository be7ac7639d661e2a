package campaign

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/explore"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/notice"
	"github.com/vmreplay/vmreplay/sim/internal/operator/plan"
	"github.com/vmreplay/vmreplay/sim/internal/subject/prepare"
	"github.com/vmreplay/vmreplay/sim/internal/subject/workspace"
	"github.com/vmreplay/vmreplay/sim/internal/triage"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
	"github.com/vmreplay/vmreplay/sim/internal/world/stop"
	"github.com/vmreplay/vmreplay/sim/search"
)

// QuickBudget is the number of schedules that every scenario gets before any gets more. Most
// findings come early, and the last kind should not wait for the first.
const QuickBudget = 30

// A Searcher searches scenarios for schedules of faults that make a check fail, and passes the failures to Triage.
type Searcher struct {
	Log       *notice.Log
	Scope     *stop.Scope
	Subject   *prepare.Subject
	Guesses   *prepare.Guesses
	Scratch   *workspace.Scratch
	Folders   *workspace.Folders
	Runner    *Runner
	Coverage  *Coverage
	FaultFree *FaultFree
	Learner   *Learner
	Triage    *triage.Triage

	// Session runs the schedules and keeps their journals. Its Options apply to every search.
	Session *explore.Session
	// Budget is the user's number of schedules per scenario.
	Budget int
	// Division is nil unless this process is one shard of a search.
	Division *Division
	// Previewed are the scenarios that have had only a preview. See Preview.
	Previewed []*workload.Scenario

	previewing bool
}

// NewSession derives a Searcher's session from the user's settings. dir receives the journals unless the user has
// named a folder, because a search with a larger budget continues from the journal of the last one.
func NewSession(settings *explore.Session, dir string) *explore.Session {
	s := *settings
	// These options have no baseline. Triage applies it, because one finding may span several scenarios.
	s.Options = search.Options{Depth: search.DefaultDepth, Longest: MaxDelay, Regression: true}
	s.Seed, s.Bound, s.Out = max(s.Seed, 1), explore.OperatorBound, cmp.Or(s.Out, dir)
	s.For = 0 // the Clock applies the time limit to all scenarios together
	return &s
}

// Quick returns the budget of a quick search.
func (s *Searcher) Quick() int { return min(s.Budget, QuickBudget) }

// Search searches generated scenarios with a budget each. A second search with a larger budget continues the first.
func (s *Searcher) Search(budget int, scenarios ...*workload.Scenario) error {
	for _, sc := range scenarios {
		if s.Scope.Interrupted() || s.Subject.Installing || s.Folders.ReplacedByUser(sc.Name) || s.Learner.outOfFocus[sc] {
			continue
		}
		if !s.FaultFree.isSearchable(sc) {
			s.announceUnhealthy(sc)
			s.Triage.Findings.Blocked = true // an accepted bug that nobody looked for is not gone
			continue
		}
		if s.previewing {
			s.Previewed = append(s.Previewed, sc)
			if s.Division != nil { // a shard reports nothing, so it has no use for an early finding
				continue
			}
		}
		if err := s.searchGenerated(sc, &faultSearch{budget: budget}); err != nil {
			return err
		}
	}
	return nil
}

// Preview calls step, and ends each search that step starts after its first phase, the batches of faults. These few
// schedules show most mistakes, so a long round previews several scenarios before it finishes the search of any.
func (s *Searcher) Preview(step func() error) error {
	s.previewing = true
	defer func() { s.previewing = false }()
	return step()
}

// FinishPreviews gives the previewed scenarios the rest of their quick search.
func (s *Searcher) FinishPreviews() error {
	waiting := s.Previewed
	s.Previewed = nil
	return s.Search(s.Quick(), waiting...)
}

// A faultSearch is one search of one scenario.
type faultSearch struct {
	searcher *Searcher
	// about identifies the scenario in the reports. scenario is nil if the user wrote it.
	about    *search.Report
	scenario *workload.Scenario
	budget   int
	// windows are the parts of the run that get faults, or nil for all of it.
	windows []search.Window
	// guided, if set, replaces the search with one given schedule.
	guided *search.Guided
}

// WindowsOf returns the part of a scenario that the search injects faults into, or nil for all of it.
func WindowsOf(sc *workload.Scenario) []search.Window {
	if sc == nil || sc.SearchFrom == 0 {
		return nil
	}
	return []search.Window{{From: sc.SearchFrom}}
}

func (s *Searcher) announceSearch(r *search.Report) {
	text := fmt.Sprintf("%s: %s, %d failed", r.Scenario, finding.Plural(r.Schedules.Total(), "schedule"), r.Schedules.Red)
	if n := r.Skipped.Total(); n > 0 {
		text += "; skipped " + finding.Plural(n, "redundant fault")
	}
	s.Log.Notify(notice.Searched, text)
}

// announceUnhealthy says once why a scenario gets no search for faults. The summary names the unhealthy samples.
func (s *Searcher) announceUnhealthy(sc *workload.Scenario) {
	if !s.FaultFree.isUnhealthy(sc) && s.Log.FirstTime([2]string{sc.Name, "unhealthy"}) {
		s.Log.Notify(notice.Skipped, sc.Name+": the search for faults, because "+s.FaultFree.Health.blocked[sc].Problem)
	}
}

// DefaultBudget is the number of schedules per scenario.
const DefaultBudget = 200

// MaxDelay bounds injected delays. After half a minute, many controllers deliberately stop waiting
// for their caches.
const MaxDelay = 20 * time.Second

// Confirm shrinks, explains and reports a failing schedule that the caller has found with the scenario's Player.
func (s *Searcher) Confirm(sc *workload.Scenario, g *search.Guided) error {
	return s.searchGenerated(sc, &faultSearch{budget: 1, guided: g})
}

// Player returns the player of the scenario at path, for a caller that chooses the schedules itself. The caller
// must call done unless that is nil.
func (s *Searcher) Player(path string) (_ *search.Player, done func(), _ error) {
	s.Session.Selection = s.Scratch.Selection()
	starts, done, err := s.Session.Starts([]string{path})
	if err != nil {
		return nil, nil, err
	}
	player, err := s.Session.Player(&starts[0])
	return player, done, err
}

func (s *Searcher) searchGenerated(sc *workload.Scenario, one *faultSearch) error {
	path, err := s.Scratch.WriteScenario(sc)
	if err != nil {
		return err
	}
	one.scenario, one.about, one.windows = sc, s.Triage.NewReport(sc), WindowsOf(sc)
	return s.searchFile(s.Scratch.Selection(), path, one)
}

// query returns the settings of the search, without its start.
func (one *faultSearch) query() *explore.Query {
	s := one.searcher
	q := &explore.Query{Options: s.Session.Options, Saver: one}
	o, reused := &q.Options, s.Learner.reuseFor(one.scenario)
	o.Budget, o.Windows, o.BatchesOnly, o.Guided = one.budget, one.windows, s.previewing, one.guided
	o.Shared, o.Carryover, o.Suspects = reused.shared, reused.failures, s.Learner.suspects[one.about.Scenario]
	o.Known, o.KnownMistake, o.Ran = one.repeats, s.Triage.Findings.HasFinding, s.Coverage.AddBlocks
	if one.guided != nil {
		q.MaxJobs = 1
	}
	if s.Runner.Memory != nil {
		q.Memory = s
	}
	return q
}

func (one *faultSearch) repeats(c *search.Cause) bool {
	return one.searcher.Triage.Findings.Repeats(one.about, *c)
}

// Save implements explore.Saver.
func (one *faultSearch) Save(running *search.Search, start *explore.Start, f *search.Finding) error {
	s, sc := one.searcher, one.scenario
	triage.Identify(f)
	if sc != nil && s.FaultFree.changesHistory(sc, f) {
		if s.Log.FirstTime([2]string{sc.Name, "timing"}) {
			s.Log.Notify(notice.Skipped, sc.Name+": delays of the user's actions, because the end state depends on when the edit arrives")
		}
		return nil
	}
	if sc != nil && f.Diagnosis != nil {
		if blamed, err := s.FaultFree.blameReference(sc, one.about, f.Cause, f.Diagnosis.Run); blamed || err != nil {
			return err
		}
		f.Notes = s.Guesses.Notes(sc, f.Diagnosis.Run)
	}
	if sc != nil && sc.Generated {
		f.Story = append(TriggerOf(sc), f.Story...)
	}
	return s.Triage.ReportSearched(one.about, f, s.FaultFree.reference(sc), running, start)
}

// searchFile searches the scenario at path.
func (s *Searcher) searchFile(selection plan.Selection, path string, one *faultSearch) error {
	one.searcher, s.Session.Selection, s.Triage.Budget = s, selection, one.budget
	if one.scenario == nil {
		s.Coverage.Own = true
	}
	if s.Scope.Interrupted() {
		return nil
	}
	starts, done, err := s.Session.Starts([]string{path})
	if err != nil {
		return err
	}
	defer done()
	q := one.query()
	q.Start = &starts[0]
	if s.Division != nil && !s.Division.divide(q.Start, &q.Options) {
		return nil
	}
	r, err := s.Session.Search(s.Scope.Context(), q)
	if r == nil {
		return err
	}
	s.Triage.Findings.Unsaved = errors.Join(s.Triage.Findings.Unsaved, err)
	r.Path, r.Sample, r.Flags = one.about.Path, one.about.Sample, ""
	s.Triage.Searched(r, s.Session, q.Start)
	if !s.previewing {
		s.announceSearch(r)
	}
	return nil
}
