package setup

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/guess"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/stop"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/util/abridge"
)

// A Chooser finds the inputs with which the operator gets furthest: the sample of each kind, the objects that come with
// it, flags, answers from other systems, and modes. It runs the creation of a sample with each candidate, and keeps
// those that improve the Score.
type Chooser struct {
	Log         *render.Log
	Scope       *stop.Scope
	Subject     *OperatorUnderTest
	Guesses     *Guesses
	Repairer    *Repairer
	Loader      *Loader
	Permissions *Permissions

	// Attempts holds the best run so far of each sample's creation.
	Attempts map[*discover.Sample]Attempt
	// Err is the error that ended a build or a first attempt. It is kept so that a failed build is not repeated.
	Err error

	ledgers map[schema.GroupKind]*guess.Spending
	// originals holds the attempt of the sample that discovery had ranked first, if another has replaced it.
	originals map[*discover.Sample]Attempt
	// restored holds the samples that are as the user's file of guesses has them.
	restored map[*discover.Sample]bool
	// chosen are the samples whose search has ended, and inModes their copies in the chosen modes.
	chosen, inModes []*discover.Sample
	modesChosen     bool
}

// ChooseSample ends the search for a kind. It replaces a sample that does not become ready with one that gets further:
// another of its kind, or itself under another name. It returns the trace of the chosen sample's run, which may be nil.
func (ch *Chooser) ChooseSample(t *loop.T, sample *discover.Sample) (*engine.Trace, error) {
	best, err := ch.FirstAttempt(t, sample)
	if err == nil && best.Stage == guess.Admitted && best.Steps > 0 && !ch.restored[sample] && sample.Mode == nil {
		b, first := ch.benchOf(t, sample), best.Result
		best, err = b.tryOtherSamples(best, func(a *Attempt) bool { return a.Ready() && !a.Troubled })
		if err == nil && best.Result != first {
			best, err = ch.tryEmptyAnswers(t, b.scenario, best)
		}
	}
	if err != nil {
		return nil, err
	}
	ch.Attempts[sample] = best
	if sample.Mode == nil && !slices.Contains(ch.chosen, sample) {
		ch.chosen = append(ch.chosen, sample)
		ch.announce(sample)
		ch.reportDropped(&best)
	}
	return best.trace, nil
}

// InitialAttempt returns the first attempt of the first sample whose kind the operator reads. An error is not
// lost: FirstAttempt returns it again when the samples are chosen.
func (ch *Chooser) InitialAttempt(t *loop.T) (_ Attempt, ok bool) {
	samples := ch.Subject.Operator.Samples
	if len(samples) == 0 {
		return Attempt{}, false
	}
	a, err := ch.FirstAttempt(t, &samples[0])
	if err != nil || a.trace == nil {
		return a, false
	}
	if i := slices.IndexFunc(samples, func(other discover.Sample) bool { return diagnose.RequestsKind(&other, a.trace) }); i > 0 {
		a, err = ch.FirstAttempt(t, &samples[i])
	}
	return a, err == nil && a.trace != nil
}

// FirstAttempt runs the creation of a sample with the guesses that help it. If no guess gets the sample admitted, the
// next sample of its kind takes its place. Later calls for the same sample return the same result.
func (ch *Chooser) FirstAttempt(t *loop.T, sample *discover.Sample) (Attempt, error) {
	if a, done := ch.Attempts[sample]; done || ch.Err != nil {
		return a, ch.Err
	}
	ch.allocate()
	ch.Attempts[sample], ch.Err = ch.firstAttempt(t, sample)
	return ch.Attempts[sample], ch.Err
}

func (ch *Chooser) allocate() {
	if ch.Attempts == nil {
		ch.Attempts, ch.originals, ch.restored = map[*discover.Sample]Attempt{}, map[*discover.Sample]Attempt{}, map[*discover.Sample]bool{}
	}
}

func (ch *Chooser) firstAttempt(t *loop.T, sample *discover.Sample) (Attempt, error) {
	stored := ch.restoreSample(sample)
	b := ch.benchOf(t, sample)
	a, err := b.begin()
	if err != nil {
		return a, err
	}
	if stored != nil && stored.holds(&a) {
		if ch.Subject.usesStoredReplies() {
			return a, nil
		}
		return ch.tryEmptyAnswers(t, b.scenario, a)
	}
	if stored != nil && !ch.Scope.Interrupted() {
		ch.Log.Notify(render.Warning, fmt.Sprintf("the guesses in %s are not enough for the %s, so others are tried; vmreplay init stores them", ch.Subject.GuessesPath(), sample.GetKind()), a.Shortfall()...)
	}
	a, err = b.complete(a)
	isRefused := a.Stage == guess.Rejected || a.invalid != nil
	if err == nil && isRefused && sample.Mode == nil {
		a, err = b.tryOtherSamples(a, func(a *Attempt) bool { return a.Stage == guess.Admitted })
	}
	if err == nil {
		a, err = ch.tryEmptyAnswers(t, b.scenario, a)
	}
	if err == nil {
		a, err = b.rescueStart(a)
	}
	return a, err
}

func (ch *Chooser) benchOf(t *loop.T, sample *discover.Sample) bench {
	return bench{ch, t, history.Creation(ch.Subject.Operator, sample)}
}

func (ch *Chooser) ledgerOf(sample *discover.Sample) *guess.Spending {
	kind := sample.GroupVersionKind().GroupKind()
	if ch.ledgers == nil {
		ch.ledgers = map[schema.GroupKind]*guess.Spending{}
	}
	if ch.ledgers[kind] == nil {
		ch.ledgers[kind] = guess.NewSpending(len(ch.Subject.Operator.Samples))
	}
	return ch.ledgers[kind]
}

// attempt runs the creation of a sample, and keeps the guesses that help it.
func (ch *Chooser) attempt(t *loop.T, sc *history.Scenario) (Attempt, error) {
	b := bench{ch, t, sc}
	a, err := b.begin()
	if err != nil {
		return a, err
	}
	return b.complete(a)
}

// begin runs the current setup with the repairs that it needs.
func (b bench) begin() (Attempt, error) {
	a, err := b.run(b.current())
	if err != nil {
		return a, err
	}
	return b.repair(a)
}

// complete adds the guesses that help the attempt a of the current setup.
func (b bench) complete(a Attempt) (Attempt, error) {
	p := &proposer{log: b.chooser.Log, subject: b.chooser.Subject, chosen: b.chooser.chosen}
	a, err := b.climb(a, p.needs)
	if err == nil && a.Stage == guess.Admitted {
		err = b.playFinalizerOwners(&a)
	}
	return a, err
}

// tryOtherSamples searches with the other samples of a kind until one is good enough, and keeps the best. Until a
// sample is admitted, each gets a run whatever the budget.
func (b bench) tryOtherSamples(first Attempt, enough func(*Attempt) bool) (Attempt, error) {
	sample, l := b.scenario.Sample, b.chooser.ledgerOf(b.scenario.Sample)
	if enough(&first) {
		return first, nil
	}
	if first.trace != nil && diagnose.RequestsKind(sample, first.trace) {
		said := slices.Concat(first.trouble, []string{first.rejection}, LastLogLines(first.trace, sample.Process()))
		b.chooser.Subject.Operator.ProposeNames(sample, strings.Join(said, "\n"), first.Stage == guess.Admitted && first.State == coverage.Idle)
	}
	best := first
	for !enough(&best) && !b.chooser.Scope.Interrupted() && sample.Next() {
		if best.Stage == guess.Admitted && !l.Affords(best.paidSteps(), 0) {
			break
		}
		next, err := b.chooser.attempt(b.task, b.scenario)
		if err != nil {
			return best, err
		}
		l.Pay(next.paidSteps())
		if next.Replaces(best.Score) {
			best = next
		}
	}
	*sample = best.Sample
	if _, replaced := b.chooser.originals[sample]; !replaced && best.Result != first.Result {
		b.chooser.originals[sample] = first
	}
	return best, b.chooser.Loader.Scratch.WriteInputs()
}

// announce records how a chosen sample differs from the one that discovery had ranked first.
func (ch *Chooser) announce(sample *discover.Sample) {
	kind := sample.GetKind()
	g := Guess{Kind: GuessedSample, Why: "which gets further"}
	if first, replaced := ch.originals[sample]; replaced {
		g.Why, g.Details = g.Why+"; with the first:", first.Shortfall()
		if first.Sample.From != sample.From || cmp.Or(sample.RenamedFrom, sample.GetName()) != first.Sample.GetName() {
			other := g
			other.Topic, other.Taken = render.Replaced, true
			other.Text = fmt.Sprintf("the %s in %s with the one in %s", kind, first.Sample.From, sample.From)
			ch.Guesses.Add(other)
		}
	}
	g.Object = sample.Ref()
	if sample.RenamedFrom != "" {
		g.Text = fmt.Sprintf("the name %s for the %s %s", sample.GetName(), kind, sample.RenamedFrom)
		ch.Guesses.Add(g)
	}
	if len(sample.AddedLabels) > 0 {
		ch.Guesses.Add(Guess{Kind: GuessedSample, Object: sample.Ref(), Text: describeLabels(sample.AddedLabels) + " for the " + kind, Why: "which the operator asks for"})
	}
	if sample.PodsFinish {
		ch.Guesses.Add(ch.Subject.tasksGuess())
	}
	for _, ref := range sample.Omitted {
		ch.Log.Notifyf(render.Skipped, "the %s %s, without which the %s gets further", ref.Kind, ref.Name, kind)
	}
	ch.Guesses.addObjects(sample)
}

// maxDropped is how many of the guesses that did not help are named.
const maxDropped = 6

// reportDropped names the guesses that did not help a sample that is not ready. It is silent if the
// search has run its course, and no guess has contradicted the others.
func (ch *Chooser) reportDropped(best *Attempt) {
	l := ch.ledgerOf(&best.Sample)
	hasRunItsCourse := !l.Exhausted && !l.Harmful && best.Stage == guess.Admitted
	if best.Ready() || len(l.Dropped) == 0 || hasRunItsCourse || ch.Scope.Interrupted() {
		return
	}
	text := fmt.Sprintf("guesses that get the %s no further, in %s", best.Sample.GetKind(), render.Plural(l.Probes, "run"))
	if l.Exhausted {
		text += ", which is the limit"
	}
	ch.Log.Notify(render.Skipped, text, abridge.Lines(l.Dropped, maxDropped)...)
}
