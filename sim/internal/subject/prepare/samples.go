package prepare

import (
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/notice"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/operator/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
	"github.com/vmreplay/vmreplay/sim/internal/workload/histories"
	"github.com/vmreplay/vmreplay/sim/internal/world/stop"
	"github.com/vmreplay/vmreplay/sim/story/check"
)

// A Chooser finds the inputs with which the operator gets furthest: the sample of each kind, flags, answers from other
// systems, and modes. It runs the creation of a sample with each candidate, and keeps the best.
type Chooser struct {
	Log     *notice.Log
	Scope   *stop.Scope
	Subject *Subject
	Guesses *Guesses
	Runner  Runner
	Prober  Prober

	// Attempts holds the best run so far of each sample's creation.
	Attempts map[*discover.Sample]Attempt
	// Err is the error that ended a build or a first attempt. It is kept so that a failed build is not repeated.
	Err error

	modesChosen bool
}

// MaxProbeSteps bounds the steps spent on choosing a sample of one kind. An operator that
// hot-loops on one sample does so on the others too.
const MaxProbeSteps = 5000

// An Attempt records how far a sample got in one run.
type Attempt struct {
	Score
	Sample  discover.Sample
	trouble []string
	Steps   int // 0 if the run has no verdict
	advice  []sim.Advice
	trace   *engine.Trace
	Result  *sim.Result // nil if the scenario could not run
}

// ChooseSample replaces a sample that does not become ready with one that gets further: another of its kind,
// or itself under another name. It returns the trace of the chosen sample's run, which may be nil.
func (ch *Chooser) ChooseSample(sample *discover.Sample) (*engine.Trace, error) {
	first, err := ch.FirstAttempt(sample)
	if err != nil {
		return nil, err
	}
	if first.Steps > 0 && first.Progress() < fullProgress && sample.Mode == nil && diagnose.RequestsKind(sample, first.trace) {
		complaint := slices.Concat(first.trouble, LastLogLines(first.trace, sample.Process()))
		ch.Subject.Operator.ProposeNames(sample, strings.Join(complaint, "\n"), diagnose.Readiness(sample, first.trace).State == coverage.Idle)
	}
	created := workload.ForSample(ch.Subject.Operator, sample).Creation[0]
	best, steps := first, first.Steps
	for first.Steps > 0 && best.Progress() < fullProgress && steps < MaxProbeSteps && !ch.Scope.Interrupted() && sample.Next() {
		next, err := ch.attempt(created)
		if err != nil {
			return nil, err
		}
		steps += next.Steps
		if next.Replaces(best.Score) {
			best = next
		}
	}
	*sample = best.Sample
	if best.Result == first.Result {
		return first.trace, nil
	}
	ch.guessSample(sample, &first)
	best, err = ch.tryEmptyAnswers(created, best)
	ch.Attempts[sample] = best
	return best.trace, err
}

// InitialAttempt returns the first attempt of the first sample whose kind the operator reads. An error is not
// lost: FirstAttempt returns it again when the samples are chosen.
func (ch *Chooser) InitialAttempt() (_ Attempt, ok bool) {
	samples := ch.Subject.Operator.Samples
	if len(samples) == 0 {
		return Attempt{}, false
	}
	a, err := ch.FirstAttempt(&samples[0])
	if err != nil || a.trace == nil {
		return a, false
	}
	if i := slices.IndexFunc(samples, func(other discover.Sample) bool { return diagnose.RequestsKind(&other, a.trace) }); i > 0 {
		a, err = ch.FirstAttempt(&samples[i])
	}
	return a, err == nil && a.trace != nil
}

// GuessedObjects returns the guessed objects that an attempt depended on.
func (ch *Chooser) GuessedObjects(a *Attempt) (all []engine.Ref) {
	for _, g := range ch.Guesses.UsedBy(a.Result) {
		if g.Object != (engine.Ref{}) {
			all = append(all, g.Object)
		}
	}
	return all
}

// Trouble describes why a sample makes no progress, or returns nil. Such a sample leaves most of
// the operator's code unexercised.
func Trouble(s *discover.Sample, run *engine.Trace) []string {
	if diagnose.DeletedByOperator(s, run) {
		return WithLog("the operator deletes the "+s.GetKind(), run, s.Process())
	}
	if status := diagnose.StatusProblem(s, run); status != "" {
		return []string{fmt.Sprintf("the %s reports %s", s.GetKind(), status)}
	}
	if logged := diagnose.LoggedError(s, run); logged != "" {
		return []string{fmt.Sprintf("the operator does nothing for the %s, and logs: %s", s.GetKind(), logged)}
	}
	if s.Builtin && !diagnose.Acts(s, run) {
		return WithLog("the operator does nothing for the "+s.GetKind()+" alone", run, s.Process())
	}
	return nil
}

// guessSample records that a sample has replaced the one of the first attempt.
func (ch *Chooser) guessSample(sample *discover.Sample, first *Attempt) {
	g := Guess{Kind: GuessedSample, Why: "which gets further; with the first:", Details: first.Shortfall()}
	if kind := sample.GetKind(); sample.From == first.Sample.From && sample.GetName() != first.Sample.GetName() {
		g.Text, g.Object = fmt.Sprintf("the name %s for the %s %s", sample.GetName(), kind, first.Sample.GetName()), sample.Ref()
	} else {
		g.Topic, g.Text = notice.Replaced, fmt.Sprintf("the %s in %s with the one in %s", kind, first.Sample.From, sample.From)
	}
	ch.Guesses.Add(g)
}

// FirstAttempt runs the creation of a sample, with the flags and answers that the operator turns out to need.
// Later calls for the same sample return the same result.
func (ch *Chooser) FirstAttempt(sample *discover.Sample) (Attempt, error) {
	if a, done := ch.Attempts[sample]; done || ch.Err != nil {
		return a, ch.Err
	}
	created := workload.ForSample(ch.Subject.Operator, sample).Creation[0]
	a, err := ch.attempt(created)
	if err == nil {
		a, err = ch.addFlags(created, a)
	}
	if err == nil {
		a, err = ch.tryEmptyAnswers(created, a)
	}
	if err == nil {
		a, err = ch.rescueStart(created, a)
	}
	if ch.Attempts == nil {
		ch.Attempts = map[*discover.Sample]Attempt{}
	}
	ch.Attempts[sample], ch.Err = a, err
	return a, err
}

// attempt runs the creation of a sample, and lets the Repairer add what the operator lacks.
func (ch *Chooser) attempt(sc *workload.Scenario) (Attempt, error) {
	r, err := ch.Prober.Probe(sc)
	ch.reportRunaway(sc.Sample, r)
	return ch.attemptOf(sc.Sample, r), err
}

// glance is like attempt, but it runs once, changes no input and reports no finding.
func (ch *Chooser) glance(sc *workload.Scenario) (Attempt, error) {
	r, err := ch.Runner.Glance(sc)
	return ch.attemptOf(sc.Sample, r), err
}

// reportRunaway says once for each kind that the creation of its sample was stopped at a limit, and in which loop. The
// runs that choose a sample report no finding, and would otherwise take their time in silence. r may be nil.
func (ch *Chooser) reportRunaway(sample *discover.Sample, r *sim.Result) {
	if r == nil {
		return
	}
	if c := histories.FailedCheck(r, check.HotLoop); c != nil && ch.Log.FirstTime([2]string{check.HotLoop, sample.GetKind()}) {
		ch.Log.Notify(notice.Warning, "a first run of the "+sample.GetKind()+" was stopped, because it does not converge:", strings.Split(c.Message, "\n")...)
	}
}

// attemptOf measures a run, which may be nil.
func (ch *Chooser) attemptOf(sample *discover.Sample, r *sim.Result) Attempt {
	a := Attempt{Sample: *sample, Result: r}
	if r == nil {
		return a
	}
	a.advice, a.trace = r.Advice, r.Trace
	if r.Status != sim.Judged {
		return a
	}
	a.trouble, a.Steps = Trouble(sample, r.Trace), len(r.Trace.Steps)
	a.Score = Score{Stage: Admitted, State: ch.Subject.Readiness(sample, r.Trace).State, Troubled: a.trouble != nil, Reached: ch.Subject.reached(r)}
	for _, name := range r.Failed() {
		switch name {
		case check.TimelineHappens:
			a.Stage = Rejected
		case check.NoForbidden, check.Unserved: // the Repairer resolves these
		default:
			a.Failed++
		}
	}
	if a.exitsAtStart() {
		a.Stage = Exits
	}
	a.Unanswered = slices.ContainsFunc(r.Advice, func(lacking sim.Advice) bool {
		return diagnose.Hindered(diagnose.Processes(ch.Subject.Operator), r.Trace, lacking)
	})
	return a
}

// fullProgress is the progress of a sample that becomes ready and reports no problem.
const fullProgress = 3

// Progress ranks the outcome of an attempt. Readiness counts more than the absence of a problem.
func (a *Attempt) Progress() (n int) {
	if a.Ready() {
		n += 2
	}
	if a.trouble == nil {
		n++
	}
	return n
}

// Shortfall describes why an attempt was not good enough.
func (a *Attempt) Shortfall() []string {
	if a.trouble != nil {
		return a.trouble
	}
	return []string{"the " + a.Sample.GetKind() + " does not become ready"}
}
