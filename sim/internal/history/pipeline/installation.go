package pipeline

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/guess"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// A candidate is another way to install the operator.
type candidate struct {
	choice discover.Options
	guess  setup.Guess
	// more are the objects that only this way has, without their namespaces.
	more []engine.Ref
}

// OpenBest opens a pipeline with the installation and the settings with which the operator gets furthest.
func OpenBest(ctx context.Context, o *Options, role Role) (*Pipeline, error) {
	p, err := Open(ctx, o, role)
	if err != nil {
		return nil, err
	}
	return p.WithBestInstallation(p.Clock.Limit)
}

// WithBestInstallation returns the pipeline, or closes it and returns one with a better installation. It
// looks for one until the clock shows end.
func (p *Pipeline) WithBestInstallation(end time.Duration) (*Pipeline, error) {
	p.Build()
	var c *candidate
	if _, err := p.Do(p.Clock.CreationEnd(end), func(t *loop.T) { c = installer{p}.betterInstallation(t) }); err != nil {
		p.Close()
		return nil, err
	}
	if c == nil {
		return p, nil
	}
	defer p.Close()
	p.Guesses.Add(c.guess)
	options := *p.Options
	options.Choice = c.choice
	options.OnNotice = func(n render.Notice) {
		if n.Topic != render.Repository && n.Topic != render.Program { // those have not changed
			p.Log.Send(n)
		}
	}
	better, err := Open(p.Scope.Context(), &options, p.role)
	if err != nil {
		return nil, err
	}
	better.Log.OnNotice, better.Triage.Findings = p.Log.OnNotice, p.Triage.Findings
	better.Guesses.All = append(better.Guesses.All, c.guess)
	better.Build()
	return better, nil
}

// An installer tries the other ways to install the operator of a pipeline.
type installer struct{ *Pipeline }

// betterInstallation returns a candidate that is a clear gain over the pipeline's installation, or nil. It looks
// for one only if the first sample does not become ready, or needs an object that had to be guessed.
func (p installer) betterInstallation(t *loop.T) (better *candidate) {
	if p.Subject.HasStoredChoices() {
		return nil
	}
	best, ok := p.Chooser.InitialAttempt(t)
	if ok && best.IsUnhandled(p.Subject.Operator) {
		if c := p.programThatReads(&best.Sample); c != nil {
			return c
		}
	}
	guessed := p.Subject.GuessedObjects(&best)
	if !ok || best.Ready() && len(guessed) == 0 {
		return nil
	}
	shortfall := best.Shortfall()
	if best.Ready() {
		shortfall = []string{fmt.Sprintf("the operator reads the %s %s, which had to be guessed", guessed[0].GetKind(), guessed[0].GetName())}
	}
	// No installation answers a call, and the README's installation is what users have.
	explained := best.Stage == guess.Admitted && (best.Unanswered || p.Subject.Operator.Documented)
	for _, c := range p.candidates() {
		hasGuessed := slices.ContainsFunc(guessed, func(o objects.RepositoryObject) bool {
			return slices.Contains(c.more, engine.Ref{Kind: o.GetKind(), Name: o.GetName()})
		})
		if p.Scope.Interrupted() || !hasGuessed && (best.Ready() || explained) {
			continue
		}
		a, itsGuesses := p.attemptInstallation(c.choice, &best.Sample)
		asGood := a.Stage == guess.Admitted && !best.Beats(a.Score, a.Reached/10+1) && 10*a.Reached >= 9*best.Reached
		if a.Replaces(best.Score) || asGood && hasGuessed && len(itsGuesses) < len(guessed) {
			c.guess.Details = shortfall
			better, best, guessed = &c, a, itsGuesses
		}
	}
	return better
}

// programThatReads returns another program of the repository that reads the kind of a sample, or nil. It looks for none
// if the user has chosen the program.
func (p installer) programThatReads(sample *discover.Sample) *candidate {
	o := p.Subject.Operator
	if p.Subject.Choice.Main != "" || p.Subject.Tree != nil || o.Profile != nil {
		return nil
	}
	for _, folder := range discover.OtherControllers(o) {
		c := candidate{choice: p.Subject.Choice, guess: setup.Guess{
			Kind: setup.GuessedProgram, Value: folder, Topic: render.Replaced,
			Text: fmt.Sprintf("the program %s with %s", o.Programs[0].Dir, folder), Why: "which reads the kind " + sample.GetKind() + " (--main overrides this)",
		}}
		c.choice.Main = folder
		if a, _ := p.attemptInstallation(c.choice, sample); a.IsRead() {
			return &c
		}
	}
	return nil
}

// candidates returns the other installations, unless the user has chosen one.
func (p installer) candidates() (all []candidate) {
	if p.Subject.Operator.Profile != nil { // the pack is made for the usual installation
		return nil
	}
	if setup.AnswersOf(p.Subject).InstallationIsChosen() || p.Subject.Operator.Source == "" {
		return nil
	}
	for _, other := range p.Subject.Operator.OtherInstallations() {
		c := candidate{choice: p.Subject.Choice, more: other.More, guess: setup.Guess{
			Kind: setup.GuessedInstallation, Value: other.Source,
			Topic: render.Replaced, Text: fmt.Sprintf("the installation %s with %s", p.Subject.Operator.Source, other.Source),
			Why: "which gets further (--installation overrides this); with the first:",
		}}
		c.choice.Installation = other.Source
		all = append(all, c)
	}
	return all
}

// attemptInstallation runs the sample of a kind with another installation, in a pipeline that prints and saves
// nothing. If that fails, the attempt has no steps.
func (p installer) attemptInstallation(choice discover.Options, like *discover.Sample) (_ setup.Attempt, guessed []objects.RepositoryObject) {
	options, settings, role := *p.Options, *p.Options.Search, p.role
	options.Choice, options.Search = choice, &settings
	options.Keep, settings.Out, role.InitFolder = "", "", ""
	settings.Saves = false
	options.Write = p.Subject.Storing // it must not start from the choices that this search replaces
	options.OnNotice, options.OnFinding = nil, nil
	trial, err := Open(p.Scope.Context(), &options, role)
	if err != nil {
		return setup.Attempt{}, nil
	}
	defer trial.Close()
	samples := trial.Subject.Operator.Samples
	i := slices.IndexFunc(samples, func(other discover.Sample) bool {
		return other.GroupVersionKind().GroupKind() == like.GroupVersionKind().GroupKind()
	})
	if i < 0 {
		return setup.Attempt{}, nil
	}
	var a setup.Attempt
	err = trial.DoAll(func(t *loop.T) {
		var err error
		a, err = trial.Chooser.FirstAttempt(t, &samples[i])
		t.Check(err)
	})
	if err != nil {
		return setup.Attempt{}, nil
	}
	return a, trial.Subject.GuessedObjects(&a)
}

// OtherChoices returns the choices of discovery that WithBestInstallation may prefer.
func (p *Pipeline) OtherChoices() (all []discover.Options) {
	for _, c := range (installer{p}).candidates() {
		all = append(all, c.choice)
	}
	return all
}
