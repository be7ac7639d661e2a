package try

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/discover"
)

// A candidate is another way to install the operator.
type candidate struct {
	choice discover.Options
	guess  Guess
	// more are the objects that only this way has, without their namespaces.
	more []engine.Ref
}

// openBest opens a session with the installation and the settings with which the operator gets furthest.
func openBest(ctx context.Context, o *Options, initFolder string) (*session, error) {
	s, err := open(ctx, o, initFolder)
	if err != nil {
		return nil, err
	}
	return s.withBestInstallation(initFolder, s.clock.limit)
}

// withBestInstallation returns the session, or closes it and returns one with a better installation. It
// looks for one until the clock shows end.
func (s *session) withBestInstallation(initFolder string, end time.Duration) (*session, error) {
	ctx, o := s.ctx, s.Options
	s.build()
	var c *candidate
	s.clock.until(s.clock.creationEnd(end), func() { c = s.betterInstallation() }, s)
	if c == nil {
		return s, nil
	}
	defer s.close()
	s.guess(c.guess)
	options := *o
	options.Choice = c.choice
	options.OnNotice = func(n Notice) {
		if n.Topic != Repository && n.Topic != Program { // those have not changed
			o.OnNotice(n)
		}
	}
	better, err := open(ctx, &options, initFolder)
	if err != nil {
		return nil, err
	}
	options.OnNotice, better.findings, better.guesses = o.OnNotice, s.findings, append(better.guesses, c.guess)
	better.build()
	return better, nil
}

// betterInstallation returns a candidate that is a clear gain over the session's installation, or nil. It looks
// for one only if the first sample does not become ready, or needs an object that had to be guessed.
func (s *session) betterInstallation() (better *candidate) {
	best, ok := s.leadAttempt()
	guessed := s.guessedObjects(&best)
	if !ok || best.ready && len(guessed) == 0 {
		return nil
	}
	shortfall := best.shortfall()
	if best.ready {
		shortfall = []string{fmt.Sprintf("the operator reads the %s %s, which had to be guessed", guessed[0].Kind, guessed[0].Name)}
	}
	for _, c := range s.candidates() {
		hasGuessed := slices.ContainsFunc(guessed, func(ref engine.Ref) bool { return slices.Contains(c.more, engine.Ref{Kind: ref.Kind, Name: ref.Name}) })
		if s.interrupted() || best.ready && !hasGuessed {
			continue
		}
		a, itsGuesses := s.attemptInstallation(c.choice, &best.sample)
		asGood := a.steps > 0 && a.failed <= best.failed && a.progress() >= best.progress() && 10*a.reached >= 9*best.reached
		if a.beats(&best) || asGood && hasGuessed && len(itsGuesses) < len(guessed) {
			c.guess.Details = shortfall
			better, best, guessed = &c, a, itsGuesses
		}
	}
	return better
}

// candidates returns the other settings and, unless the user has chosen one, the other installations.
func (s *session) candidates() (all []candidate) {
	for _, folder := range s.operator.OtherSettings() {
		c := candidate{choice: s.Choice, guess: Guess{Text: "the settings in " + folder, Why: "with which the operator gets further; with the first:"}}
		c.choice.Settings = folder
		all = append(all, c)
	}
	if s.Choice.Installation != "" || s.Choice.Deployment != "" || s.operator.Source == "" {
		return all
	}
	for _, other := range s.operator.OtherInstallations() {
		c := candidate{choice: s.Choice, more: other.More, guess: Guess{
			Topic: Replaced, Text: fmt.Sprintf("the installation %s with %s", s.operator.Source, other.Source),
			Why: "which gets further (--installation overrides this); with the first:",
		}}
		c.choice.Installation = other.Source
		all = append(all, c)
	}
	return all
}

// leadAttempt returns the first attempt of the first sample whose kind the operator reads. An error is not
// lost: firstAttempt returns it again when the samples are chosen.
func (s *session) leadAttempt() (_ attempt, ok bool) {
	samples := s.operator.Samples
	if len(samples) == 0 {
		return attempt{}, false
	}
	a, err := s.firstAttempt(&samples[0])
	if err != nil || a.trace == nil {
		return a, false
	}
	if i := slices.IndexFunc(samples, func(other discover.Sample) bool { return diagnose.RequestsKind(&other, a.trace) }); i > 0 {
		a, err = s.firstAttempt(&samples[i])
	}
	return a, err == nil && a.trace != nil
}

// guessedObjects returns the guessed objects that an attempt depended on.
func (s *session) guessedObjects(a *attempt) (all []engine.Ref) {
	for _, g := range s.guessesUsed(a.result) {
		if g.Object != (engine.Ref{}) {
			all = append(all, g.Object)
		}
	}
	return all
}

// attemptInstallation runs the sample of a kind with another installation, in a session that prints and saves
// nothing. An installation with which that fails yields an attempt without steps.
func (s *session) attemptInstallation(choice discover.Options, like *discover.Sample) (_ attempt, guessed []engine.Ref) {
	options, search := *s.Options, *s.Search
	options.Choice, options.Keep, options.Search, search.Out = choice, "", &search, ""
	options.OnNotice, options.OnFinding = func(Notice) {}, func(string) {}
	trial, err := open(s.ctx, &options, "")
	if err != nil {
		return attempt{}, nil
	}
	defer trial.close()
	samples := trial.operator.Samples
	i := slices.IndexFunc(samples, func(other discover.Sample) bool {
		return other.GroupVersionKind().GroupKind() == like.GroupVersionKind().GroupKind()
	})
	if i < 0 {
		return attempt{}, nil
	}
	a, err := trial.firstAttempt(&samples[i])
	if err != nil {
		return attempt{}, nil
	}
	return a, trial.guessedObjects(&a)
}
