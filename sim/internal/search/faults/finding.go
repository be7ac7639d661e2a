package faults

import (
	"cmp"
	"iter"
	"maps"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// finishReport fills in the report's coverage and how many schedules failed for each finding, and groups the
// findings.
func (s *Search) finishReport() {
	coverage := &s.report.Coverage
	for c := range s.player.checks() {
		_, judged := slices.BinarySearch(coverage.Judged, c.Name)
		_, sometimes := c.Demand.(*check.Sometimes)
		switch {
		case judged:
		case sometimes && c.AllowAbsent:
		case sometimes:
			coverage.NeverReached = append(coverage.NeverReached, c.Name)
		default:
			coverage.NeverJudged = append(coverage.NeverJudged, c.Name)
		}
	}
	coverage.PerturbedPoints = slices.AppendSeq(coverage.PerturbedPoints, maps.Keys(s.faulted))
	slices.Sort(coverage.PerturbedPoints)
	coverage.Points, coverage.Perturbed = len(s.player.reference.index), len(s.faulted)
	for i := range s.report.Findings {
		s.report.Findings[i].Runs = s.failures[originOf(&s.report.Findings[i]).causeID].runs
	}
	if (s.o.ByMistake || s.stopped()) && s.o.Shards == 1 { // otherwise all IDs differ
		s.report.GroupByID()
	}
}

// checks returns the scenario's checks that a search evaluates.
func (p *Player) checks() iter.Seq[*check.Check] {
	return func(yield func(*check.Check) bool) {
		for i := range p.Scenario.Expect {
			c := &p.Scenario.Expect[i]
			if c.MadeFor(p.Variant) && c.Searchable() && !yield(c) {
				return
			}
		}
	}
}

// An origin is what a finding carries for the search that has found it.
type origin struct {
	// causeID is the key of the finding in Search.failures.
	causeID string
	// reduced is the scenario to save, and hash that of its failing run.
	reduced reduction
	hash    uint64
}

// originOf returns the zero value for a finding that no search of this process has found.
func originOf(f *finding.Finding) origin {
	o, _ := f.Attachment().(origin)
	return o
}

// Rerun returns the function that runs a case with the reduced scenario of a finding, while Options.Found is called for
// that finding. The seed of the case is added to that of the search.
func Rerun(f *finding.Finding) func(loop.Case) *run.Result {
	return originOf(f).reduced.player.execute
}

// addFinding confirms a failure, shrinks its schedule, gathers the evidence and adds the finding to the report. A
// failure that does not repeat is reported as an inconclusive run instead. If the search is stopped meanwhile, the
// finding has the evidence so far, because the user is waiting.
func (s *Search) addFinding(f *failure) {
	e := &finding.Evidence{Searched: &finding.Searched{Cause: f.cause, First: f.first}}
	from := origin{causeID: f.cause.ID(), reduced: reduction{scenario: s.player.Scenario, player: s.player}, hash: f.hash}
	switch again := s.repeat(f.schedule); {
	case again == nil:
		e.Message, e.Omitted = f.message, finding.Confirmation
	case again.Status != run.Judged || again.Trace.Hash != f.hash:
		s.report.NoVerdict = append(s.report.NoVerdict, s.unconfirmed(f, again))
		return
	default:
		from.reduced, e.Run = s.shrink(f, again)
		from.hash = e.Run.Trace.Hash
		if s.stopped() && len(f.schedule) > 0 {
			e.Omitted = finding.Shrinking
		}
	}
	e.Searched.Schedule, e.Searched.Dropped, e.Searched.Until = f.schedule, from.reduced.dropped, from.reduced.scenario.Until
	repeats := e.Run != nil && s.examine(e, from.reduced.player)
	found := finding.New(e)
	found.Attach(from)
	if (e.Omitted != 0 || s.aborted()) && !repeats {
		repeats = s.placeUnshrunk(found)
	}
	if s.o.Found != nil && !repeats {
		s.o.Found(found)
	}
	found.Diagnosis = nil // it holds a whole run
	s.report.Findings = append(s.report.Findings, *found)
}

// repeat runs a failing schedule in this process. It returns nil if runs are abandoned before that one ends.
func (s *Search) repeat(schedule fault.Schedule) *run.Result {
	if r := s.player.run(schedule); r.Status != run.Aborted {
		return r
	}
	return nil
}

// shrink makes the schedule of a failure and then its scenario as small as the time allows. failed is the run of the
// schedule. shrink returns the scenario that remains, with its failing run.
func (s *Search) shrink(f *failure, failed *run.Result) (reduction, *run.Result) {
	small := Shrink(f.schedule, func(t fault.Schedule) bool {
		if !s.mayFail(t) {
			return false
		}
		r := s.player.run(t)
		if !s.player.outcome(r, t).shows(f.cause) {
			return false
		}
		failed, f.schedule = r, slices.Clone(t)
		return true
	})
	r := reduction{scenario: s.player.Scenario, player: s.player}
	if !s.stopped() {
		r = s.player.reduce(small, f.cause)
	}
	final := r.failing
	switch {
	case final != nil:
	case Identify(f.schedule) == Identify(small):
		final = failed
	default:
		final = s.repeat(small)
	}
	if final == nil {
		return r, failed
	}
	f.schedule = small
	return r, final
}

// examine adds to the evidence what further runs of the player p show about its failing run. It reports whether an
// earlier finding has the ID that this one will get.
func (s *Search) examine(e *finding.Evidence, p *Player) (repeats bool) {
	searched, near := e.Searched, p
	if !s.stopped() {
		near = p.neighbour(e.Run, searched.Schedule)
	}
	e.Check = p.analyzer.FirstFailed(e.Run)
	searched.Nearest = near.analyzer.Blamed(e.Run)
	searched.Code, e.Diagnosis = near.diagnose(searched.Nearest, e.Run, searched.Schedule, searched.Cause)
	mistake := ""
	if e.Diagnosis != nil && e.Diagnosis.Mistake != (cause.Mistake{}) {
		mistake = e.Diagnosis.Mistake.ID()
	}
	// The code path of a built-in controller is not traced.
	searched.ByMistake = s.o.ByMistake && s.player.Tree != nil && mistake != ""
	repeats = searched.ByMistake && slices.ContainsFunc(s.report.Findings, func(earlier finding.Finding) bool { return earlier.ID == mistake })
	if known := repeats || s.o.KnownMistake != nil && s.o.KnownMistake(mistake); !known && !s.stopped() {
		e.Healing = p.healing(searched.Schedule, searched.Cause.Check) // only the first failure of a mistake shows it
	}
	return repeats
}

// placeUnshrunk handles a finding whose ID may differ from the one that a longer search gives it. If an earlier finding
// looks the same, f takes its ID and repeats it. Otherwise f is doubtful if the baseline may have it under another ID.
func (s *Search) placeUnshrunk(f *finding.Finding) (repeats bool) {
	for i := range s.report.Findings {
		if earlier := &s.report.Findings[i]; finding.LookAlike(earlier, f) {
			f.Rename(earlier.ID)
			f.Doubt, f.Remedy, f.Consequence = earlier.Doubt, earlier.Remedy, earlier.Consequence
			return true
		}
	}
	if len(s.o.Baseline) > 0 && !slices.ContainsFunc(s.o.Baseline, func(k finding.Known) bool { return f.Identity().Matches(k.ID, k.Test) }) {
		f.DoubtNovelty()
	}
	return false
}

// diagnose repeats the failing run of a schedule with call stacks, and returns what they show. The diagnosis is nil if
// that run does not fail. If runs are abandoned, the diagnosis has the rank of the failure, but no place in the code.
// blamed is the player's analyzer for the program at fault.
func (p *Player) diagnose(blamed *cause.Analyzer, failing *run.Result, s fault.Schedule, c cause.Cause) (cause.Suspects, *cause.Diagnosis) {
	detailed := p.replay(s, true)
	if detailed.Status == run.Aborted {
		rank := cause.Diagnose(cause.TracedFailure{Run: failing, Check: p.analyzer.FirstFailed(failing), Faults: s}).Rank
		return cause.Suspects{}, &cause.Diagnosis{Run: failing, Rank: rank}
	}
	code := blamed.Locate(failing, detailed.Trace, func() *engine.Trace { return p.detailedReference().Trace }, s, c)
	source := cause.SourceIn(cmp.Or(blamed.Culprit().Module, p.module()))
	failure := cause.TracedFailure{Run: detailed, Check: p.analyzer.FirstFailed(detailed), Faults: s, Source: source, Blamed: blamed}
	if detailed.Status != run.Judged || failure.Check == nil {
		return code, nil
	}
	if len(s) > 0 && !p.analyzer.FailsAnyway(failure.Check.Name) && p.detailedReference().Trace.Hash == p.reference.outcome.Hash {
		failure.Passing = p.detailedReference()
	}
	if len(s) == 0 && len(p.Scenario.Schedule) > 0 {
		failure.WithoutOwnFaults = func() *run.Result { return passingWithoutOwnFaults(p) }
	}
	return code, new(cause.Diagnose(failure))
}

// passingWithoutOwnFaults runs a player's scenario without its schedule, with call stacks. It returns nil unless that run passes.
func passingWithoutOwnFaults(p *Player) *run.Result {
	plain, written := *p, *p.Scenario.Scenario
	written.Schedule = nil
	var err error
	if plain.Scenario, err = p.Scenario.Simulator().Compile(&written); err != nil {
		return nil
	}
	if r := plain.execute(loop.Case{Stacks: true}); r.Status == run.Judged && !r.Red() {
		return r
	}
	return nil
}

// healing finds out how long the failure of a check under a schedule lasts.
func (p *Player) healing(s fault.Schedule, name string) consequence.Healing {
	if !consequence.HealingApplies(p.Scenario, name) {
		return consequence.Healing{}
	}
	return consequence.HealingOf(func(a run.Aftermath) *run.Result { return p.execute(loop.Case{Schedule: s, Aftermath: a}) }, name)
}

// unconfirmed describes a failing schedule whose second run differs from the first.
func (s *Search) unconfirmed(f *failure, again *run.Result) finding.NoVerdict {
	r := run.Confirm(again, s.player.run(f.schedule))
	if r.Status == run.Judged {
		r.Status, r.Detail = run.Nondeterministic, "the same schedule gives a different run hash in another process"
	}
	return finding.NoVerdict{Number: f.first, Status: string(r.Status), Detail: r.Detail, Schedule: f.schedule}
}

// contains reports whether few is not empty and schedule has all of its faults, each with at least
// the same delay.
func contains(schedule, few fault.Schedule) bool {
	return len(few) > 0 && !slices.ContainsFunc(few, func(needed engine.Fault) bool {
		return !slices.ContainsFunc(schedule, func(has engine.Fault) bool {
			return has.Point == needed.Point && has.Effect == needed.Effect && has.Delay >= needed.Delay
		})
	})
}
