package try

import (
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/discover"
	"github.com/vmreplay/vmreplay/sim/internal/histories"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
	"github.com/vmreplay/vmreplay/sim/story/check"
)

// maxProbeSteps bounds the steps spent on choosing a sample of one kind. An operator that
// hot-loops on one sample does so on the others too.
const maxProbeSteps = 5000

// choiceState is what a session keeps of the runs by which it chooses its inputs.
type choiceState struct {
	// attempts holds the best run so far of each sample's creation.
	attempts map[*discover.Sample]attempt
	// err is the error that ended a first attempt. It is kept so that a failed build is not repeated.
	err         error
	modesChosen bool
}

// An attempt records how far a sample got in one run.
type attempt struct {
	sample  discover.Sample
	trouble []string
	steps   int // 0 if the sample did not run
	failed  int // number of failed checks
	reached int // see session.reached
	ready   bool
	advice  []sim.Advice
	trace   *engine.Trace
	result  *sim.Result // nil if the scenario could not run
}

// chooseSample replaces a sample that does not become ready with one that gets further: another of its kind,
// or itself under another name. It returns the trace of the chosen sample's run, which may be nil.
func (s *session) chooseSample(sample *discover.Sample) (*engine.Trace, error) {
	first, err := s.firstAttempt(sample)
	if err != nil {
		return nil, err
	}
	if first.steps > 0 && first.progress() < fullProgress && sample.Mode == nil && diagnose.RequestsKind(sample, first.trace) {
		complaint := slices.Concat(first.trouble, lastLogLines(first.trace, sample.Process()))
		s.operator.ProposeNames(sample, strings.Join(complaint, "\n"), diagnose.Readiness(sample, first.trace).State == coverage.Idle)
	}
	created := workload.ForSample(s.operator, sample).Creation[0]
	best, steps := first, first.steps
	for first.steps > 0 && best.progress() < fullProgress && steps < maxProbeSteps && !s.interrupted() && sample.Next() {
		next, err := s.attempt(created)
		if err != nil {
			return nil, err
		}
		if steps += next.steps; next.beats(&best) {
			best = next
		}
	}
	if *sample = best.sample; best.result == first.result {
		return first.trace, nil
	}
	s.guessSample(sample, &first)
	best, err = s.tryEmptyAnswers(created, best)
	s.choices.attempts[sample] = best
	return best.trace, err
}

// guessSample records that a sample has replaced the one of the first attempt.
func (s *session) guessSample(sample *discover.Sample, first *attempt) {
	g := Guess{Why: "which gets further; with the first:", Details: first.shortfall()}
	if kind := sample.GetKind(); sample.From == first.sample.From && sample.GetName() != first.sample.GetName() {
		g.Text, g.Object = fmt.Sprintf("the name %s for the %s %s", sample.GetName(), kind, first.sample.GetName()), sample.Ref()
	} else {
		g.Topic, g.Text = Replaced, fmt.Sprintf("the %s in %s with the one in %s", kind, first.sample.From, sample.From)
	}
	s.guess(g)
}

// firstAttempt runs the creation of a sample, with the flags and answers that the operator turns out to need.
// It does so only once for each sample.
func (s *session) firstAttempt(sample *discover.Sample) (attempt, error) {
	c := &s.choices
	if a, done := c.attempts[sample]; done || c.err != nil {
		return a, c.err
	}
	created := workload.ForSample(s.operator, sample).Creation[0]
	a, err := s.attempt(created)
	if err == nil {
		a, err = s.supplyFlags(created, a)
	}
	if err == nil {
		a, err = s.tryEmptyAnswers(created, a)
	}
	if err == nil {
		a, err = s.rescueStart(created, a)
	}
	if c.attempts == nil {
		c.attempts = map[*discover.Sample]attempt{}
	}
	c.attempts[sample], c.err = a, err
	return a, err
}

// attempt runs the creation of a sample, and supplies what the operator lacks.
func (s *session) attempt(sc *workload.Scenario) (attempt, error) {
	result, err := s.runFaultFree(sc, probe)
	s.reportRunaway(sc.Sample, result.last)
	return s.attemptOf(sc.Sample, result.last), err
}

// reportRunaway says once for each kind that the creation of its sample was stopped at a limit, and in which loop. The
// runs that choose a sample report no finding, and would otherwise take their time in silence. r may be nil.
func (s *session) reportRunaway(sample *discover.Sample, r *sim.Result) {
	if r == nil {
		return
	}
	if c := histories.FailedCheck(r, check.HotLoop); c != nil && s.firstTime([2]string{check.HotLoop, sample.GetKind()}) {
		s.notify(Warning, "a first run of the "+sample.GetKind()+" was stopped, because it does not converge:", strings.Split(c.Message, "\n")...)
	}
}

// glance is like attempt, but it runs once, changes no input and reports no finding.
func (s *session) glance(sc *workload.Scenario) (attempt, error) {
	p, _, err := s.planScenario(sc)
	if p == nil {
		return s.attemptOf(sc.Sample, nil), err
	}
	defer p.Close()
	c := &p.Cases[0]
	o := s.Search.Reports.Options(c.Options(1))
	o.Limits.Steps = maxProbeSteps
	return s.attemptOf(sc.Sample, sim.Run(s.Search.T, c.Scenario, c.Variant, o)), nil
}

// attemptOf measures a run, which may be nil.
func (s *session) attemptOf(sample *discover.Sample, r *sim.Result) attempt {
	a := attempt{sample: *sample, result: r}
	if r == nil {
		return a
	}
	a.failed, a.advice, a.trace = len(r.Failed()), r.Advice, r.Trace
	if r.Status == sim.Judged {
		a.trouble, a.steps = trouble(sample, r.Trace), len(r.Trace.Steps)
		a.reached, a.ready = s.reached(r), s.ready(sample, r.Trace)
	}
	return a
}

// fullProgress is the progress of a sample that becomes ready and reports no problem.
const fullProgress = 3

// progress ranks the outcome of an attempt. Readiness counts more than the absence of a problem.
func (a *attempt) progress() (n int) {
	if a.ready {
		n += 2
	}
	if a.trouble == nil {
		n++
	}
	return n
}

// beats reports whether a is a clear gain over b, for which saved files and baselines may have been made: it
// makes more progress, or as much and reaches half as much code again.
func (a *attempt) beats(b *attempt) bool {
	switch {
	case a.steps == 0 || a.failed > b.failed:
		return false
	case a.progress() > b.progress(): // b's error handling is code too, but much less code suggests a paused sample
		return 5*a.reached >= 4*b.reached
	}
	return a.progress() == b.progress() && 2*a.reached > 3*b.reached
}

// shortfall describes why an attempt was not good enough.
func (a *attempt) shortfall() []string {
	if a.trouble != nil {
		return a.trouble
	}
	return []string{"the " + a.sample.GetKind() + " does not become ready"}
}
