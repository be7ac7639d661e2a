package faults

import (
	"cmp"
	"iter"
	"maps"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
	"github.com/vmreplay/vmreplay/sim/internal/finding/healing"
	"github.com/vmreplay/vmreplay/sim/internal/finding/rootcause"
	"github.com/vmreplay/vmreplay/sim/internal/loop"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/story/check"
	"github.com/vmreplay/vmreplay/sim/story/fault"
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
		s.report.Findings[i].Runs = s.failures[s.report.Findings[i].causeID].runs
	}
	if s.o.ByMistake && s.o.Shards == 1 {
		s.report.groupFindings()
	}
}

// checks returns the scenario's checks that a search evaluates.
func (p *Player) checks() iter.Seq[*check.Check] {
	return func(yield func(*check.Check) bool) {
		for i := range p.Story.Expect {
			c := &p.Story.Expect[i]
			if c.MadeFor(p.Variant) && c.Searchable() && !yield(c) {
				return
			}
		}
	}
}

// addFinding confirms a failure, shrinks its schedule, explains it and adds it to the report. A
// failure that does not repeat is reported as an inconclusive run instead. After an interrupt the
// schedule is not shrunk, because the user is waiting.
func (s *Search) addFinding(f *failure) {
	c := f.cause
	failed, of := s.player.run(f.schedule), identify(f.schedule)
	if s.abandon(c) {
		return
	}
	if failed.Status != simrun.Judged || failed.Trace.Hash != f.hash {
		s.report.NoVerdict = append(s.report.NoVerdict, s.unconfirmed(f, failed))
		return
	}
	small := Shrink(f.schedule, func(t fault.Schedule) bool {
		if !s.mayFail(t) {
			return false
		}
		r := s.player.run(t)
		o := s.player.outcome(r)
		if !o.shows(c) {
			return false
		}
		failed, of = r, identify(t)
		return true
	})
	r := reduction{story: s.player.Story, player: s.player}
	if !s.stopped() {
		r = s.player.reduce(small, c)
	}
	final := r.failing
	switch {
	case final != nil:
	case of == identify(small):
		final = failed
	default:
		final = s.player.run(small)
	}
	if s.abandon(c) {
		return
	}
	f.schedule = small
	found := Finding{
		Story: rootcause.DescribeFaults(small), // the descriptions of the faults; empty if the run fails without any
		ID:    c.ID(), Cause: c, First: f.first,
		Schedule: small, Message: r.player.analyzer.FirstFailed(final).Message,
		Dropped: r.dropped, Until: r.story.Until.String(),
		causeID: c.ID(), reduced: r, hash: final.Trace.Hash,
	}
	near := r.player
	if !s.stopped() {
		near = near.neighbour(final, small)
	}
	near.diagnose(&found, final)
	if s.abandon(c) {
		return
	}
	repeats := s.nameAfterMistake(&found)
	if known := repeats || s.o.KnownMistake != nil && s.o.KnownMistake(found.mistakeID); !known && !s.stopped() {
		found.Healing = r.player.healing(small, c.Check) // only the first failure of a mistake shows it
	}
	if found.Diagnosis != nil {
		found.Rank = found.Diagnosis.RankWith(found.Healing)
		found.Consequence = consequence.Of(final, c.Check, found.Rank, found.Healing)
	}
	found.difference, _ = near.analyzer.Difference(final)
	found.Why = near.analyzer.Explain(final, small, c, found.Code, !s.stopped())
	found.Account = near.account(final, small, found.Marked)
	if s.o.Found != nil && !repeats {
		s.o.Found(&found)
	}
	found.Diagnosis = nil // it holds a whole run
	s.report.Findings = append(s.report.Findings, found)
}

// abandon reports whether runs are being aborted, so that a failure cannot be analysed. In that case it
// adds the failed check to Report.Unfinished.
func (s *Search) abandon(c Cause) bool {
	aborted := s.aborted()
	if aborted {
		s.report.Unfinished = union(s.report.Unfinished, []string{c.Check})
	}
	return aborted
}

// diagnose repeats the failing run of a finding with call stacks, and fills in what they show.
func (p *Player) diagnose(f *Finding, failing *simrun.Result) {
	detailed := p.replay(f.Schedule, true)
	f.Code = p.analyzer.Locate(failing, detailed.Trace, func() *engine.Trace { return p.detailedReference().Trace }, f.Schedule, f.Cause)
	failure := rootcause.Failure{Run: detailed, Check: p.analyzer.FirstFailed(detailed), Faults: f.Schedule, Source: rootcause.SourceIn(p.module())}
	if detailed.Status != simrun.Judged || failure.Check == nil {
		return
	}
	if len(f.Schedule) > 0 && !p.analyzer.FailsAnyway(failure.Check.Name) && p.detailedReference().Trace.Hash == p.reference.outcome.Hash {
		failure.Passing = p.detailedReference()
	}
	d := rootcause.Diagnose(failure)
	f.Diagnosis, f.Marked = &d, d.Mark
	if d.Mistake != (rootcause.Mistake{}) {
		f.mistakeID = d.Mistake.ID()
	}
	if d.Former != (rootcause.Mistake{}) {
		f.formerMistakeID = d.Former.ID()
	}
}

// healing finds out how long the failure of a check under a schedule lasts.
func (p *Player) healing(s fault.Schedule, name string) healing.Healing {
	if !healing.Applies(p.Story, name) {
		return healing.Healing{}
	}
	return healing.Of(func(a simrun.Aftermath) *simrun.Result { return p.execute(loop.Case{Schedule: s, Aftermath: a}) }, name)
}

// unconfirmed describes a failing schedule whose second run differs from the first.
func (s *Search) unconfirmed(f *failure, again *simrun.Result) NoVerdict {
	r := simrun.Confirm(again, s.player.run(f.schedule))
	if r.Status == simrun.Judged {
		r.Status, r.Detail = simrun.Nondeterministic, "the same schedule gives a different run hash in another process"
	}
	return NoVerdict{Number: f.first, Status: string(r.Status), Detail: r.Detail, Schedule: f.schedule}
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

// Graded returns the consequence of the finding. If none was observed, as in the report of an earlier release, Graded
// estimates one from the check and the rank.
func (f *Finding) Graded() Consequence {
	return cmp.Or(f.Consequence, consequence.Estimate(f.Cause.Check, f.Rank))
}

// lasts says how long the effect lasts, or returns "" if that is unknown.
func (f *Finding) lasts() string {
	heals := f.Healing
	if heals.Way == "" && f.Rank == healing.NeverRecovers {
		heals.Way = healing.Never
	}
	if heals.Way == "" {
		return ""
	}
	return "the state " + heals.String()
}

// builtInMessage returns the first line of a built-in check's message, since no scenario file
// describes such a check.
func (f *Finding) builtInMessage() []string {
	if !rootcause.IsBuiltIn(f.Cause.Check) {
		return nil
	}
	first, _, _ := strings.Cut(f.Message, "\n")
	return []string{first + "."}
}

// positions returns the source positions of the code that most likely causes the finding.
func (f *Finding) positions() []string {
	if len(f.Code) == 0 {
		return nil
	}
	return f.Code[0].At
}
