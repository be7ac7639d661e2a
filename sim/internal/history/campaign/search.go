package campaign

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/page"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/generate"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/stop"
	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/explore"
	"github.com/vmreplay/vmreplay/sim/internal/search/shard"
	"github.com/vmreplay/vmreplay/sim/internal/search/triage"
)

// QuickBudget is the number of schedules that every scenario gets before any gets more. Most
// findings come early, and the last kind should not wait for the first.
const QuickBudget = 30

// A Searcher searches scenarios for schedules of faults that make a check fail, and passes the failures to Triage.
type Searcher struct {
	*Stages
	FaultFree *FaultFree
	Learner   *Learner

	// Session runs the schedules and keeps their journals. Its Options apply to every search.
	Session *explore.Session
	// Budget is the user's number of schedules per scenario.
	Budget int
	// Division is nil unless this process is one shard of a search.
	Division *Division
}

// NewSession derives a Searcher's session from the user's settings. dir receives the journals unless the user has
// named a folder, because a search with a larger budget continues from the journal of the last one.
func NewSession(settings *explore.Session, dir string) *explore.Session {
	s := *settings
	// These options have no baseline. Triage applies it, because one finding may span several scenarios.
	s.Options = faults.Options{Depth: finding.DefaultDepth, Longest: MaxDelay, Regression: true}
	s.Seed, s.Bound, s.Out = max(s.Seed, 1), explore.OperatorBound, cmp.Or(s.Out, dir)
	s.For = 0 // the Clock applies the time limit to all scenarios together
	return &s
}

// Quick returns the budget of a quick search.
func (s *Searcher) Quick() int { return min(s.Budget, QuickBudget) }

// A Round is one of the searches of a scenario. A round with a larger budget continues the one before.
type Round struct {
	Budget int
	// SweepOnly ends the round after the sweep, and BatchesOnly after all batches of faults. These few schedules show
	// most mistakes, so every scenario gets them before any gets more.
	SweepOnly, BatchesOnly bool
}

// searches is what the rounds of one scenario share.
type searches struct {
	course faults.Course
	// schedules counts those of the longest round.
	schedules finding.PhaseCounts
}

// Search gives a generated scenario one round. It first learns the scenario's checks unless they are up to date, and
// reports whether the scenario passes without faults.
func (s *Searcher) Search(t *loop.T, sc *history.Scenario, round Round) (passes bool) {
	for {
		passes, err := s.Learner.Ensure(t, sc)
		if !t.Check(err) || !passes || t.Stopped() || !s.isWorthSearching(sc) {
			return passes
		}
		if !t.Check(s.searchGenerated(t, sc, &faultSearch{round: round})) || !s.Learner.isOutdated(sc) {
			return true
		}
	}
}

// SearchAsLearned gives a scenario that has the checks of another its quick round.
func (s *Searcher) SearchAsLearned(t *loop.T, sc *history.Scenario) error {
	known := s.Learner.lessonOf(sc)
	known.basis, known.searches = s.Learner.basisOf(sc), &searches{}
	if !s.isWorthSearching(sc) {
		return nil
	}
	return s.searchGenerated(t, sc, &faultSearch{round: Round{Budget: s.Quick()}})
}

func (s *Searcher) isWorthSearching(sc *history.Scenario) bool {
	if s.FaultFree.IsStalled(sc) {
		s.Triage.Findings.Blocked = true // an accepted bug that nobody looked for is not gone
		return false
	}
	return !s.Subject.Installing && !s.Folders.ReplacedByUser(sc.Name)
}

// SearchNovel gives a novel history of a sample its quick search.
func (s *Searcher) SearchNovel(t *loop.T, k *SampleHistories, novel *generate.NovelHistory) {
	k.Subject.Novel.Shrink(t, novel)
	s.SearchWorld(t, k, novel)
}

// SearchWorld is like SearchNovel, but searches the history as it is. The corpus has already split the candidate of a world.
func (s *Searcher) SearchWorld(t *loop.T, k *SampleHistories, novel *generate.NovelHistory) {
	sc := k.scenario(novel.History)
	sc.SearchFrom, s.Learner.lessonOf(sc).wrong = novel.From, novel.Wrong
	if s.Division != nil {
		s.Division.novel[sc.Name] = true
	}
	s.Search(t, sc, Round{Budget: s.Quick()})
}

// Writes returns how many places in the source write in the runs of some scenarios, and how many have had a fault.
func (s *Searcher) Writes(of func(*history.Scenario) bool) (faulted, all int) {
	for sc, known := range s.Learner.lessons {
		if of(sc) {
			count := known.writes()
			faulted, all = faulted+count.faulted, all+count.all
		}
	}
	return faulted, all
}

// A faultSearch is one search of one scenario.
type faultSearch struct {
	searcher *Searcher
	task     *loop.T
	// about identifies the scenario in the reports. scenario is nil if the user wrote it.
	about    *finding.Report
	scenario *history.Scenario
	round    Round
	// earlier is what the scenario's searches share.
	earlier *searches
	// windows are the parts of the run that get faults, or nil for all of it.
	windows []faults.Window
	// guided, if set, replaces the search with one given schedule.
	guided *faults.GuidedFailure
	// start is the loaded scenario.
	start *explore.Seed
	// reported is set once Triage has received a failure of this search.
	reported bool
}

// WindowsOf returns the part of a scenario that the search injects faults into, or nil for all of it.
func WindowsOf(sc *history.Scenario) []faults.Window {
	if sc == nil || sc.SearchFrom == 0 {
		return nil
	}
	return []faults.Window{{From: sc.SearchFrom}}
}

func (s *Searcher) announceSearch(r *finding.Report) {
	text := fmt.Sprintf("%s: %s, %d failed", r.Scenario, render.Plural(r.Schedules.Total(), "schedule"), r.Schedules.Red)
	if n := r.Skipped.Total(); n > 0 {
		text += "; skipped " + render.Plural(n, "redundant fault")
	}
	s.Log.Notify(render.Searched, text)
}

// DefaultBudget is the number of schedules per scenario.
const DefaultBudget = 200

// MaxDelay bounds injected delays. After half a minute, many controllers deliberately stop waiting
// for their caches.
const MaxDelay = 20 * time.Second

// Confirm shrinks, explains and reports a failing schedule that the caller has found with the scenario's Player.
func (s *Searcher) Confirm(t *loop.T, sc *history.Scenario, g *faults.GuidedFailure) error {
	return s.searchGenerated(t, sc, &faultSearch{round: Round{Budget: 1}, guided: g})
}

// Player returns the player of the scenario at path, for a task that chooses the schedules itself.
func (s *Searcher) Player(t *loop.T, path string) (*faults.Player, error) {
	s.Session.Selection = s.Scratch.Selection()
	starts, done, err := s.Session.Starts([]string{path})
	if err != nil {
		return nil, err
	}
	done() // the programs belong to the setup.RunFolder, and stay
	q := s.Session.Query(&starts[0], s.Session.Options)
	q.Setting.Reorders = true
	return faults.Open(t, q.Setting, q.Simulate)
}

func (s *Searcher) searchGenerated(t *loop.T, sc *history.Scenario, one *faultSearch) error {
	path, err := s.Scratch.WriteScenario(sc)
	if err != nil {
		return err
	}
	one.scenario, one.about, one.windows = sc, s.NewReport(sc), WindowsOf(sc)
	one.earlier = s.Learner.lessonOf(sc).searches
	return s.searchFile(t, s.Scratch.Selection(), path, one)
}

// query returns the settings of the search.
func (one *faultSearch) query() *faults.Query {
	s := one.searcher
	q := s.Session.Query(one.start, s.Session.Options)
	q.Task, q.Course = one.task, &one.earlier.course
	q.Setting.AwaitsRetries = one.scenario == nil || one.guided == nil // a reported symptom counts even if it recovers
	q.Setting.Reorders = one.scenario != nil
	q.Found = func(running *faults.Search, f *finding.Finding) {
		err := one.report(running, f)
		s.Triage.Findings.Unsaved = errors.Join(s.Triage.Findings.Unsaved, err)
	}
	q.Course.SweepOnly = one.round.SweepOnly
	o := &q.Options
	o.Budget, o.Windows, o.BatchesOnly, o.Guided = one.round.Budget, one.windows, one.round.BatchesOnly, one.guided
	o.Known, o.KnownMistake, o.Ran = one.repeats, s.Triage.Findings.HasFinding, s.Coverage.AddBlocks
	if sc := one.scenario; sc != nil {
		known := s.Learner.lessonOf(sc)
		o.Shared, o.Suspects = known.shared, known.suspects
		q.Course.Outdated = func() bool { return known.searches != one.earlier || s.Learner.isOutdated(sc) }
	}
	if s.Runner.Memory != nil {
		q.Recall = s.recall
	}
	return q
}

func (one *faultSearch) repeats(c *cause.Cause) bool {
	return one.searcher.Triage.Findings.Repeats(one.about, *c)
}

// report passes a finding of the running search to Triage.
func (one *faultSearch) report(running *faults.Search, f *finding.Finding) error {
	s, sc := one.searcher, one.scenario
	if outdated := one.earlier.course.Outdated; outdated != nil && outdated() && one.guided == nil && !one.task.Stopped() {
		return nil // the saved scenario would have other CRDs than the failing run, and the next search has those
	}
	s.Triage.Budget = max(s.Triage.Budget, one.round.Budget)
	f.NameAfterMistake()
	if sc != nil {
		if why := s.FaultFree.unfounded(one.task, sc, f); why != "" {
			if s.Log.FirstTime([2]string{sc.Name, why}) {
				s.Log.Notify(render.Skipped, sc.Name+": "+why)
			}
			return nil
		}
	}
	if sc != nil && f.Diagnosis != nil {
		if blamed, err := s.FaultFree.blameReference(one.task, sc, one.about, f.Cause, f.Diagnosis.Run); blamed || err != nil {
			return err
		}
		f.Notes = append(f.Notes, s.Guesses.Notes(sc, f.Diagnosis.Run)...)
	}
	if sc != nil && sc.Generated {
		f.Narrative = append(TriggerOf(sc), f.Narrative...)
	}
	if sc == nil && one.guided != nil && len(f.Schedule) == 0 { // the scenario itself is the trigger
		f.Narrative = []string{one.start.Scenario.Description}
	}
	one.reported = true
	v := loop.Violation{About: one.about, Check: f.Cause.Check, Finding: f, Draft: searchedDraft{running, one.start}, Judge: s.FaultFree.judgeOf(sc)}
	if s.FaultFree.reference(sc) != nil && f.Diagnosis != nil && !s.Triage.Findings.NeedsNoControl(f) && !stop.Hurried(s.Scope.Context()) {
		v.NeedsTiming = triage.NeedsTiming(faults.Rerun(f), loop.Case{Schedule: f.Schedule}, f.Diagnosis.Run.Scenario, f.Cause.Check)
	}
	return one.task.Report(v).Unsaved
}

// searchFile searches the scenario at path.
func (s *Searcher) searchFile(t *loop.T, selection scenariofiles.Selection, path string, one *faultSearch) error {
	one.searcher, one.task, s.Session.Selection = s, t, selection
	if one.scenario == nil {
		s.Coverage.Own = true
	}
	if t.Stopped() && one.guided == nil {
		return nil
	}
	starts, done, err := s.Session.Starts([]string{path})
	if err != nil {
		return err
	}
	defer done()
	one.start = &starts[0]
	q := one.query()
	if s.Division != nil && !s.Division.divide(one.start, &q.Options) {
		return nil
	}
	r, err := faults.Drive(t.Context(), q)
	if err != nil {
		return err
	}
	// Every scenario has a round that waits for its turn when the time is up. Its report replaces a longer one only
	// if it has something to add.
	if longest := one.earlier.schedules; t.Stopped() && r.Schedules.Total() <= longest.Total() {
		if !one.reported && len(r.NoVerdict) == 0 {
			return nil
		}
		longest.Red = max(longest.Red, r.Schedules.Red)
		r.Schedules = longest
	}
	one.earlier.schedules, s.Triage.Budget = r.Schedules, max(s.Triage.Budget, one.round.Budget)
	r.Path, r.Sample, r.Flags = one.about.Path, one.about.Sample, ""
	s.Triage.Searched(r, func(found *finding.Report) []page.Run { return s.Session.Runs(one.start, found) })
	if !one.round.SweepOnly && !one.round.BatchesOnly || t.Stopped() {
		s.announceSearch(r)
	}
	return nil
}

// recall returns workers that take the outcomes of schedules from the Memory, or add them there.
func (s *Searcher) recall(p *faults.Player, workers faults.WorkerSet) (all faults.WorkerSet) {
	files, err := s.Scratch.Key(p.Scenario.Pos.File)
	if err != nil {
		return workers
	}
	outer := scenariofiles.HashOfOuterInputs(p.Scenario)
	for _, play := range workers {
		all = append(all, func(schedule fault.Schedule) (*faults.ScheduleOutcome, error) {
			key := shard.KeyOf([]byte("schedule"), files[:], outer, []byte(p.Identify(schedule)))
			o, err := s.Runner.Memory.Outcome(key, func() (*faults.ScheduleOutcome, error) { return play(schedule) })
			if err == nil && s.Division != nil { // the merge tells the causes apart, which takes further runs
				o.Cause = cause.Cause{}
			}
			return o, err
		})
	}
	return all
}
