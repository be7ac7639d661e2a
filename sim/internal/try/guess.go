package try

import (
	"cmp"
	"slices"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/discover"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
)

// Guessed is the topic of the list of guesses.
const Guessed Topic = "guessed"

// A Guess is an input that try chose although the repository does not state it: an object, an answer, a
// flag. One of Object, Stub, Always and Used says which runs depend on it.
type Guess struct {
	// Text is a noun phrase that says what was guessed, such as "an empty answer from db:5432". It
	// identifies the guess, and appears in the findings that depend on it.
	Text string
	// Why continues Text when the guess is announced, such as "which the Backup refers to". It may be "".
	Why string
	// Details are further lines of the announcement.
	Details []string
	// Topic labels the announcement; "" means Assumed.
	Topic Topic

	// Object is the guessed object. A run depends on it if the operator reads it.
	Object engine.Ref
	// Stub names the guessed stub by its Kind and Subject. A run depends on it if the operator calls it
	// while it reconciles.
	Stub sim.Advice
	// Always marks a guess on which every run depends, such as a flag.
	Always bool
	// Used reports whether a run depends on any other kind of guess.
	Used func(*sim.Result) bool
}

// name describes a guess apart from its announcement, whose topic is part of the sentence.
func (g *Guess) name() string {
	if g.Topic == Replaced {
		return "replacing " + g.Text
	}
	return g.Text
}

// guess records and announces a guess that is kept. It ignores one that it has recorded before.
func (s *session) guess(g Guess) {
	if slices.ContainsFunc(s.guesses, func(known Guess) bool { return known.Text == g.Text }) {
		return
	}
	s.guesses = append(s.guesses, g)
	text := g.Text
	if g.Why != "" {
		text += ", " + g.Why
	}
	s.notify(cmp.Or(g.Topic, Assumed), text, g.Details...)
}

// reportGuesses lists the guesses in the summary.
func (s *session) reportGuesses() {
	var lines []string
	for _, g := range s.guesses {
		lines = append(lines, g.name())
	}
	if len(lines) > 0 {
		s.notify(Guessed, finding.Plural(len(lines), "input")+" that the repository does not state", lines...)
	}
}

// guessesUsed returns the guesses that a run depended on, in the order in which they were made.
func (s *session) guessesUsed(r *sim.Result) (used []Guess) {
	if r == nil || r.Trace == nil {
		return nil
	}
	processes := diagnose.Processes(s.operator)
	for _, g := range s.guesses {
		if g.Always || g.Used != nil && g.Used(r) ||
			g.Object != (engine.Ref{}) && diagnose.Read(processes, r, g.Object) ||
			g.Stub.Kind != 0 && diagnose.Called(processes, r.Trace, g.Stub) {
			used = append(used, g)
		}
	}
	return used
}

// guessNotes returns the notes of a finding whose failing run is r: the guesses that the run depended on,
// and the systems that the operator needed and that did not answer.
func (s *session) guessNotes(sc *workload.Scenario, r *sim.Result) []string {
	notes := sampleNotes(sc.Sample)
	for _, g := range s.guessesUsed(r) {
		notes = append(notes, "the run uses something that vmreplay guessed: "+g.name())
	}
	if r == nil || r.Trace == nil {
		return notes
	}
	for _, a := range r.Advice {
		if diagnose.Hindered(diagnose.Processes(s.operator), r.Trace, a) {
			notes = append(notes, a.Problem()+", which may be the reason")
		}
	}
	return notes
}

// sampleNotes says how a sample differs from those of the repository.
func sampleNotes(sample *discover.Sample) []string {
	switch kind := sample.GetKind(); {
	case sample.Synthesized:
		return []string{"the " + kind + " is synthesized, because the repository has no sample"}
	case sample.Base != nil:
		return []string{"the " + kind + " is a sample with " + sample.ReferenceField + " added"}
	}
	return nil
}
