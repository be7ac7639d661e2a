package search

import (
	"iter"
	"maps"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/story/check"
	"github.com/vmreplay/vmreplay/sim/story/fault"
)

// settle sums up what was covered, and for what the schedules failed.
func (s *Search) settle() {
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
	coverage.Points, coverage.Perturbed = len(s.player.written.index), len(s.faulted)
	for i := range s.report.Findings {
		s.report.Findings[i].Runs = s.failing[s.report.Findings[i].ID].runs
	}
}

// checks are the checks of the story that a search makes.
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

// finding confirms a cause, shrinks its schedule and tells its story. A failure
// that does not repeat is no finding but a run without a verdict. Once the search was stopped, the
// schedule stays as large as it is: somebody waits.
func (s *Search) finding(f *failing) {
	c := f.cause
	failed, of := s.player.run(f.schedule), identify(f.schedule)
	if failed.Status != sim.Judged || failed.Trace.Hash != f.hash {
		s.report.NoVerdict = append(s.report.NoVerdict, s.doubt(f, failed))
		return
	}
	small := Shrink(f.schedule, func(t fault.Schedule) bool {
		if s.stopped() {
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
	f.schedule = small
	found := Finding{
		Story: stories(small), // none, if it is the order that is written
		ID:    c.ID(), Cause: c, First: f.first,
		Schedule: small, Message: r.player.firstFailed(final).Message,
		Dropped: r.dropped, Until: r.story.Until.String(),
		reduced: r, hash: final.Trace.Hash,
	}
	near := r.player
	if !s.stopped() {
		near = near.neighbour(final, small)
		found.Code = near.code(final, small, c)
	}
	found.difference, _, _ = near.differs(final)
	found.Why = near.tell(final, &found, !s.stopped())
	if s.o.Found != nil {
		s.o.Found(&found)
	}
	s.report.Findings = append(s.report.Findings, found)
}

// doubt says why a schedule that failed has no verdict: a run of it is not like the one before.
func (s *Search) doubt(f *failing, again *sim.Result) NoVerdict {
	r := sim.Confirm(again, s.player.run(f.schedule))
	if r.Status == sim.Judged {
		r.Status, r.Detail = sim.Nondeterministic, "the run differs from process to process: its hash is not the one that was found first"
	}
	return NoVerdict{Number: f.first, Status: string(r.Status), Detail: r.Detail, Schedule: f.schedule}
}

// contains says that a schedule has all faults of another one, that has some, each at least as late.
func contains(schedule, few fault.Schedule) bool {
	return len(few) > 0 && !slices.ContainsFunc(few, func(needed engine.Fault) bool {
		return !slices.ContainsFunc(schedule, func(has engine.Fault) bool {
			return has.Point == needed.Point && has.Effect == needed.Effect && has.Delay >= needed.Delay
		})
	})
}

func describe(f engine.Fault) string { return f.Point + " " + fault.Text(f) }

// stories are the faults of a schedule in words.
func stories(of fault.Schedule) []string {
	all := make([]string, len(of))
	for i, f := range of {
		all[i] = describe(f)
	}
	return all
}

// lines are what a check that every run makes has to say: no file has its words.
func (f *Finding) lines() []string {
	if !isBuiltIn(f.Cause.Check) {
		return nil
	}
	first, _, _ := strings.Cut(f.Message, "\n")
	return []string{first + "."}
}
