package try

import (
	"context"
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/discover"
)

// openBest opens a session with the installation with which the operator gets furthest.
func openBest(ctx context.Context, o *Options, initFolder string) (*session, error) {
	s, err := open(ctx, o, initFolder)
	if err != nil {
		return nil, err
	}
	source, shortfall := s.betterInstallation()
	if source == "" {
		return s, nil
	}
	defer s.close()
	options := *o
	options.Choice.Installation = source
	options.OnNotice = func(n Notice) {
		if n.Topic != Repository && n.Topic != Program { // those have not changed
			o.OnNotice(n)
		}
	}
	better, err := open(ctx, &options, initFolder)
	if err != nil {
		return nil, err
	}
	options.OnNotice, better.findings = o.OnNotice, s.findings
	better.guess(Guess{
		Topic: Replaced, Text: fmt.Sprintf("the installation %s with %s", s.operator.Source, source),
		Why: "which gets further; --installation selects one. With the first:", Details: shortfall,
	})
	return better, nil
}

// betterInstallation returns an installation that is a clear gain over the session's, and what the latter lacks.
// The source is "" if there is none. It looks for one only if the first sample does not become ready, or needs
// an object that had to be guessed.
func (s *session) betterInstallation() (source string, shortfall []string) {
	if s.Choice.Installation != "" || s.Choice.Deployment != "" || s.operator.Source == "" {
		return "", nil
	}
	best, ok := s.leadAttempt()
	guessed := s.guessedObjects(&best)
	if !ok || best.ready && len(guessed) == 0 {
		return "", nil
	}
	if shortfall = best.shortfall(); best.ready {
		shortfall = []string{fmt.Sprintf("the operator reads the %s %s, which had to be guessed", guessed[0].Kind, guessed[0].Name)}
	}
	for _, other := range s.operator.OtherInstallations() {
		hasGuessed := slices.ContainsFunc(guessed, func(ref engine.Ref) bool {
			return slices.Contains(other.More, engine.Ref{Kind: ref.Kind, Name: ref.Name})
		})
		if s.interrupted() || best.ready && !hasGuessed {
			continue
		}
		a, itsGuesses := s.attemptInstallation(other.Source, &best.sample)
		asGood := a.steps > 0 && a.failed <= best.failed && a.progress() >= best.progress() && 10*a.reached >= 9*best.reached
		if a.beats(&best) || asGood && hasGuessed && len(itsGuesses) < len(guessed) {
			source, best, guessed = other.Source, a, itsGuesses
		}
	}
	return source, shortfall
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
func (s *session) attemptInstallation(source string, like *discover.Sample) (_ attempt, guessed []engine.Ref) {
	options, search := *s.Options, *s.Search
	options.Choice.Installation, options.Keep, options.Search, search.Out = source, "", &search, ""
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
