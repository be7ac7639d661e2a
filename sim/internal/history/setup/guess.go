package setup

import (
	"cmp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// A GuessKind says which type of input was guessed.
type GuessKind int

// The kinds of Guess.
const (
	GuessedReply GuessKind = iota
	GuessedObject
	GuessedNeighbour
	GuessedFlag
	GuessedVariable
	GuessedMode
	// GuessedSample is another sample of the kind, another name or label for the sample, or the behaviour of its pods.
	GuessedSample
	GuessedInstallation
	GuessedSettings
	GuessedFile
	// GuessedProgram is another main package than the one that discovery has ranked first.
	GuessedProgram
)

// A Guess is an input that try chose although the repository does not state it: an object, an answer, a
// flag. One of Object, Stub, Always and Used says which runs depend on it.
type Guess struct {
	Kind GuessKind
	// Taken reports that the repository has the guessed content, as it has a Secret of its tests. Otherwise
	// vmreplay has invented the content.
	Taken bool
	// Value is the argument of a GuessedFlag, the assignment of a GuessedVariable, and the path of a
	// GuessedFile, of a GuessedInstallation, of GuessedSettings or of a GuessedProgram.
	Value string

	// Text is a noun phrase that says what was guessed, such as "an empty answer from db:5432". It
	// identifies the guess, and appears in the findings that depend on it.
	Text string
	// Why continues Text when the guess is announced, such as "which the Backup refers to". It may be "".
	Why string
	// Details are further lines of the announcement.
	Details []string
	// Topic labels the announcement; "" means Assumed.
	Topic render.Topic

	// Object is the guessed object. A run depends on it if the operator reads it.
	Object engine.Ref
	// Stub names the guessed stub by its Kind and Subject. A run depends on it if the operator calls it
	// while it reconciles.
	Stub run.Advice
	// Always marks a guess on which every run depends, such as a flag.
	Always bool
	// Used reports whether a run depends on a guess that Object, Stub and Always cannot describe. A run depends on a
	// neighbour, for example, if the neighbour writes an object.
	Used func(*run.Result) bool
}

// Guesses records the inputs that vmreplay chose, so that a finding can name those that it depends on.
type Guesses struct {
	Log     *render.Log
	Subject *OperatorUnderTest
	// All are in the order in which they were made.
	All []Guess
}

// name describes a guess apart from its announcement, whose topic is part of the sentence.
func (g *Guess) name() string {
	if g.Topic == render.Replaced {
		return "replacing " + g.Text
	}
	return g.Text
}

// Add records and announces a guess that is kept. It ignores one that it has recorded before.
func (gs *Guesses) Add(g Guess) {
	if slices.ContainsFunc(gs.All, func(known Guess) bool { return known.Text == g.Text }) {
		return
	}
	gs.All = append(gs.All, g)
	text := g.Text
	if g.Why != "" {
		text += ", " + g.Why
	}
	gs.Log.Notify(cmp.Or(g.Topic, render.Assumed), text, g.Details...)
}

// addObjects records the guessed objects that come with a sample.
func (gs *Guesses) addObjects(sample *discover.Sample) {
	for _, o := range sample.Guessed() {
		g := Guess{Kind: GuessedObject, Taken: o.From != "", Topic: render.Added, Object: o.Ref(), Text: o.Guess.Text, Why: o.Guess.Why, Details: o.Guess.Details}
		if g.Taken {
			g.Details = slices.Concat([]string{"it is a copy of the one in " + o.From}, g.Details)
		}
		gs.Add(g)
	}
}

// Sections lists the guesses for the summary.
func (gs *Guesses) Sections() []render.Section {
	var lines []string
	for _, g := range gs.All {
		lines = append(lines, g.name())
	}
	if len(lines) == 0 {
		return nil
	}
	section := render.NewSection(render.Guessed, render.Plural(len(lines), "input")+" that the repository does not state", lines...)
	section.Role = render.Background
	return []render.Section{section}
}

// UsedBy returns the guesses that a run depended on, in the order in which they were made.
func (gs *Guesses) UsedBy(r *run.Result) (used []Guess) {
	if r == nil || r.Trace == nil {
		return nil
	}
	processes := diagnose.Processes(gs.Subject.Operator)
	for _, g := range gs.All {
		if g.Always || g.Used != nil && g.Used(r) ||
			g.Object != (engine.Ref{}) && diagnose.UsesObject(processes, r, g.Object) ||
			g.Stub.Kind != 0 && diagnose.Called(processes, r.Trace, g.Stub) {
			used = append(used, g)
		}
	}
	return used
}

// Notes returns the notes of a finding whose failing run is r: the guesses that the run depended on,
// and the systems that the operator needed and that did not answer.
func (gs *Guesses) Notes(sc *history.Scenario, r *run.Result) []string {
	notes := SampleNotes(sc.Sample)
	var names []string
	for _, g := range gs.UsedBy(r) {
		names = append(names, g.name())
	}
	if len(names) > 0 { // one note for all, because a terminal shows only the first lines of the notes
		notes = append(notes, "the run uses what vmreplay guessed: "+strings.Join(names, "; "))
	}
	if r == nil || r.Trace == nil {
		return notes
	}
	for _, a := range r.Advice {
		if diagnose.Hindered(diagnose.Processes(gs.Subject.Operator), r.Trace, a) {
			notes = append(notes, a.Problem()+", which may be the reason")
		}
	}
	return notes
}

// SampleNotes says how a sample differs from those of the repository.
func SampleNotes(sample *discover.Sample) []string {
	switch kind := sample.GetKind(); {
	case sample.Synthesized:
		return []string{"the " + kind + " is synthesized, because the repository has no sample"}
	case sample.Base != nil:
		return []string{"the " + kind + " is a sample with " + sample.ReferenceField + " added"}
	}
	return nil
}
