package try

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/discover"
	"github.com/vmreplay/vmreplay/sim/internal/reproduce"
	"github.com/vmreplay/vmreplay/sim/internal/stop"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
	"github.com/vmreplay/vmreplay/sim/search"
)

// A guide is what a session keeps in order to reproduce a bug report.
type guide struct {
	*reproduce.Search
	// waiting are the named scenarios that have not run yet.
	waiting []*workload.Scenario
	// plain are the scenarios that only create a sample, until their histories are planned.
	plain []*workload.Scenario
	// accepted counts the failures that became findings, or parts of one.
	accepted int
	// release closes the plans of the starts.
	release []func()
}

// accepts reports whether a failure shows what the report does.
func (g *guide) accepts(f *search.Finding) bool {
	if g.Done() || f.Diagnosis == nil || !g.Wants(f.Diagnosis.Run) {
		return false
	}
	g.Accept(f.Diagnosis.Run)
	g.accepted++
	return true
}

// Reproduce searches the operator's histories and schedules for a run that fails as a report says. from is the
// report's file.
func Reproduce(ctx context.Context, o *Options, request *reproduce.Request, from string) (*reproduce.Result, error) {
	s, err := openForReport(ctx, o, request, from)
	if err != nil {
		return nil, err
	}
	defer s.close()
	err = s.followReport()
	for _, release := range s.guide.release {
		defer release()
	}
	if err != nil && ctx.Err() == nil {
		return nil, errors.Join(err, s.searcher.Close(false))
	}
	reports := s.result()
	reports.Reports = slices.DeleteFunc(reports.Reports, func(r *search.Report) bool { return len(r.Findings)+len(r.NoVerdict) == 0 })
	reports.Unsaved = errors.Join(reports.Unsaved, s.searcher.Close(true))
	result := s.guide.Conclude(ctx, reports, s.clock.expired, s.sections(s.reportUnfinished, s.reportGuesses)...)
	s.suggestKeep(reports)
	s.suggestKeptTest(reports)
	return result, nil
}

// openForReport opens a session with the report's manifests. It matches the report against the source before
// anything is built.
func openForReport(ctx context.Context, o *Options, request *reproduce.Request, from string) (*session, error) {
	for _, manifest := range request.Manifests() {
		o.Choice.Reported = append(o.Choice.Reported, discover.Object{Unstructured: manifest, From: from})
	}
	s, err := open(ctx, o, "")
	if err != nil {
		return nil, err
	}
	goal, err := reproduce.NewGoal(request, reproduce.Source{Dir: s.operator.Dir, Module: absolute(s.module()), Program: s.sourceCode()})
	if err == nil {
		err = s.checkSymptom(request)
	}
	if err != nil {
		s.close()
		return nil, err
	}
	o.guide = &guide{Search: reproduce.NewSearch(goal)}
	return s.withBestInstallation("", s.clock.limit)
}

func (s *session) checkSymptom(request *reproduce.Request) error {
	if request.Symptom == "" || len(s.operator.Samples) == 0 {
		return nil
	}
	loaded, err := s.load(workload.ForSample(s.operator, &s.operator.Samples[0]).Creation[0])
	if err != nil {
		return err
	}
	return request.CheckSymptom(loaded)
}

// followReport runs the guided search, from the creation of the samples that come nearest to the report.
func (s *session) followReport() (err error) {
	g, c := s.guide, s.clock
	cut := c.until(c.creationEnd(c.limit), func() {
		if err = s.keepNearestSamples(); err == nil {
			g.plain, g.waiting, err = s.learnPlain()
		}
	}, s)
	if err != nil || g.Done() || s.interrupted() || cut {
		return err
	}
	if len(g.plain)+len(s.history.duplicating) == 0 {
		return errors.New("no scenario could run, for the reasons above: expected an operator that reads its kinds, and a valid manifest of one in the report or the repository")
	}
	for _, sc := range g.plain {
		if r := s.choices.attempts[sc.Sample].result; r != nil {
			g.Observe(s.startOf(sc, true), r)
		}
	}
	s.observe = func(sc *workload.Scenario, r *sim.Result) {
		if sc.Checks.Oracles && g.Observe(s.startOf(sc, false), r) { // a survey of fields has no checks
			s.historiesOf(sc).ContinueFirst(sc.History)
		}
	}
	s.history.campaign.Wanted = func(r *sim.Result) bool { return !g.Done() && g.Wants(r) }
	g.More = s.moreHistories
	s.notify(Searching, "for a run that shows what the report does")
	c.until(c.limit, func() {
		if err = g.Run(s.ctx); stop.Aborted(s.ctx) { // the error is that of an abandoned run
			err = nil
		}
	}, s)
	return err
}

// keepNearestSamples skips the samples whose creation comes less near to the report than another's, unless the
// report names their kind.
func (s *session) keepNearestSamples() error {
	var runs []*sim.Result
	for i := range s.operator.Samples {
		a, err := s.firstAttempt(&s.operator.Samples[i])
		if err != nil || s.interrupted() {
			return err
		}
		runs = append(runs, a.result)
	}
	var kinds, left []string
	for i := range s.operator.Samples {
		kinds = append(kinds, s.operator.Samples[i].GetKind())
	}
	for i, relevant := range s.guide.Relevant(kinds, runs) {
		if !relevant {
			s.skipped[&s.operator.Samples[i]], left = true, append(left, kinds[i])
		}
	}
	if len(left) > 0 {
		s.notifyf(Skipped, "%s, which the report does not seem to be about; --kind selects other kinds", strings.Join(left, ", "))
	}
	return nil
}

// maxIdleRaises is how often the limit of the histories is raised without a run before they count as exhausted.
const maxIdleRaises = 200

// moreHistories runs the next named scenario, or else the next generated histories. It returns false if none is left.
func (s *session) moreHistories() (bool, error) {
	g := s.guide
	for len(g.waiting) > 0 {
		sc := g.waiting[0]
		if g.waiting = g.waiting[1:]; s.leftOut(sc) || sc.Slow {
			continue
		}
		series, err := s.runFaultFree(sc, once)
		if series.last != nil {
			g.Observe(s.startOf(sc, false), series.last)
		}
		return true, err
	}
	before := g.Runs()
	if plain := g.plain; plain != nil {
		g.plain = nil
		return true, s.planHistories(plain)
	}
	for _, field := range g.BlockingFields() {
		for _, k := range s.history.kinds {
			if s.firstTime([2]any{k, field}) {
				k.EditFirst(field)
			}
		}
	}
	for range maxIdleRaises {
		s.history.limit++
		if err := s.history.campaign.Run(s.ctx, s.history.limit); err != nil || g.Runs() > before {
			return true, err
		}
	}
	return false, nil
}
