package faults

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// GuidedFailure holds a failing schedule that the caller has found itself, by trying the results of Player.Next in
// an order of its own.
type GuidedFailure struct {
	Schedule fault.Schedule
	// Keeps reports whether a run still shows what the caller was looking for. Shrinking preserves that.
	Keeps func(*run.Result) bool
}

// Probe runs one schedule. detailed also records requests and call stacks. cause is "" unless the code under
// test fails a check.
func (p *Player) Probe(s fault.Schedule, detailed bool) (r *run.Result, cause string) {
	r = p.replay(s, detailed)
	if r.Status != run.Judged || len(p.analyzer.Violations(r)) == 0 {
		return r, ""
	}
	return r, p.analyzer.Cause(r).ID()
}

// Detach lets a player make its runs outside the loop, after its task has ended.
func (p *Player) Detach() { p.task = nil }

// Next returns the faults that can be added to s, whose run is r, in the order in which a search would try them.
// Of the options, it uses Windows and Longest.
func (p *Player) Next(r *run.Result, s fault.Schedule, o Options) (all []fault.Schedule) {
	from := *p
	from.setReference(r, s)
	limits := &Search{o: o}
	singles := slices.Collect(slices.Chunk(limits.capDelays(from.generator().singleFaults(o.Windows)), 1))
	for _, more := range slices.Concat(from.generator().batches(o.Windows), singles, from.generator().persistentlyFailingWrites(o.Windows)) {
		more = limits.capDelays(more)
		if len(more) > 0 && !sharePoint(s, more) {
			all = append(all, more)
		}
	}
	return all
}

func sharePoint(a, b fault.Schedule) bool {
	for _, f := range a {
		for _, other := range b {
			if f.Point == other.Point {
				return true
			}
		}
	}
	return false
}

// confirm makes a finding of a guided schedule, instead of searching.
func (s *Search) confirm(g *GuidedFailure) {
	s.player.keeps = g.Keeps
	o := s.player.PlayOne(g.Schedule)
	s.report.Schedules.Written, s.done, s.total = 1, 1, 1
	if !o.Red {
		s.record(0, g.Schedule, o)
		return
	}
	s.report.Coverage.Judged = union(union(nil, s.player.reference.outcome.Reach.Judged), o.Reach.Judged)
	f := &failure{cause: o.Cause, schedule: g.Schedule, hash: o.Hash, message: o.message, runs: 1}
	s.report.Schedules.Red, s.failures[o.Cause.ID()] = 1, f
	s.addFinding(f)
}
