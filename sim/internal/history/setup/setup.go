package setup

import (
	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/guess"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// A setup holds the inputs that a guess can change. It is a value: a guess changes a copy.
type setup struct {
	sample     discover.Sample
	pod        agent.Pod
	neighbours []any
	// guesses are the changes of the pod and the neighbours that have not been announced yet. The sample holds the guessed objects.
	guesses []Guess
	// invented reports that the setup has a new guess whose content the operator might reasonably reject.
	invented bool
}

// A trial is a setup and its run.
type trial struct {
	setup setup
	Attempt
}

// The needs and the candidates of package guess, for the setups of an OperatorUnderTest.
type (
	need      = guess.Lack[setup, *Attempt]
	candidate = guess.Candidate[setup, *Attempt]
)

// sharesProcesses reports whether two setups can run side by side. Another pod needs other processes.
func (s setup) sharesProcesses(other setup) bool {
	return SamePod(&s.pod, other.pod)
}

// searchFor returns the search for the guesses that needs proposes. It leaves half of the budget for other samples.
func (b bench) searchFor(needs func(*trial) []need) *guess.GuessSearch[setup, *Attempt] {
	l := b.chooser.ledgerOf(b.scenario.Sample)
	return &guess.GuessSearch[setup, *Attempt]{
		Case: b.caseOf,
		Measure: func(s setup, r loop.CaseResult) (*Attempt, guess.ProbeOutcome) {
			a := b.measure(s, r)
			return &a, a.outcome(s)
		},
		Needs:      func(s setup, a *Attempt) []need { return needs(&trial{s, *a}) },
		SideBySide: setup.sharesProcesses,
		Ledger:     l, Reserve: l.Left / 2,
	}
}

// outcome returns what the search needs to know about an attempt with a setup.
func (a *Attempt) outcome(s setup) guess.ProbeOutcome {
	return guess.ProbeOutcome{
		Score: a.Score, Sample: a.Sample.From + " " + a.Sample.GetName(), Steps: a.paidSteps(), Invented: s.invented,
		Shortfall: a.Shortfall()[0], Rejection: a.rejection, Reasons: diagnose.Words(a.rejection),
	}
}

// paidSteps returns the steps that the budget pays for. A run that hangs takes far longer than any other.
func (a *Attempt) paidSteps() int {
	if a.Result != nil && a.Stage == guess.NoVerdict {
		return MaxProbeSteps
	}
	return a.Steps
}
