package search

import (
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/internal/util/ahead"
	"github.com/vmreplay/vmreplay/sim/story/fault"
)

// maxShrinkers limits how many candidates shrinking runs at once. More would mostly be wasted, because a
// candidate is needed only if all earlier candidates pass.
const maxShrinkers = 4

// earlyRuns holds runs that were started ahead of time, by the text of their schedules.
type earlyRuns map[string]*earlyRun

type earlyRun struct {
	*ahead.Job
	result *simrun.Result
}

// take returns the result of a schedule, or nil if its run was not planned.
func (e earlyRuns) take(s fault.Schedule, exchanges bool) *simrun.Result {
	if len(e) == 0 || exchanges {
		return nil
	}
	id := identify(s)
	run := e[id]
	if run == nil {
		return nil
	}
	delete(e, id)
	run.Finish()
	return run.result
}

// shrink is Shrink for a predicate that runs its schedule on the search's player. If the search has several
// workers and the runs can overlap, the next candidates run meanwhile.
func (s *Search) shrink(schedule fault.Schedule, same func(fault.Schedule) bool) fault.Schedule {
	p, n := s.player, min(len(s.runner), maxShrinkers)
	if n < 2 || p.Tree == nil || !p.Story.CanOverlap() {
		return Shrink(schedule, same)
	}
	var workers ahead.Workers
	p.ahead = earlyRuns{}
	defer func() { workers.Stop(); p.ahead = nil }()
	answers := map[string]bool{}
	return Shrink(schedule, func(candidate fault.Schedule) bool {
		var jobs []*ahead.Job
		for _, next := range nextCandidates(schedule, answers, n) {
			if s.mayFail(next) {
				jobs = append(jobs, p.plan(next))
			}
		}
		workers.Queue(n, jobs)
		answer := same(candidate)
		answers[identify(candidate)] = answer
		return answer
	})
}

// plan returns the job that runs a schedule ahead of time.
func (p *Player) plan(s fault.Schedule) *ahead.Job {
	id := identify(s)
	if p.ahead[id] == nil {
		run := &earlyRun{}
		run.Job, p.ahead[id] = ahead.NewJob(func() { run.result = p.execute(s, false) }), run
	}
	return p.ahead[id].Job
}

// nextCandidates returns the first n schedules without an answer that Shrink tries if none of them fails.
func nextCandidates(schedule fault.Schedule, answers map[string]bool, n int) (all []fault.Schedule) {
	Shrink(schedule, func(candidate fault.Schedule) bool {
		answer, known := answers[identify(candidate)]
		if !known && len(all) < n {
			all = append(all, candidate)
		}
		return answer
	})
	return all
}
