package guess

import (
	"fmt"
	"slices"
)

// The budget of the search is counted in steps, so that it is the same on every machine. A step takes about a
// millisecond of CPU time.
const (
	// totalBudget is divided among the kinds, but each gets at least minKindBudget.
	totalBudget, minKindBudget = 16000, 8000
	// minProbeCost stands for the start of the operator. It limits the number of short probes.
	minProbeCost = 250
)

// A Spending records what the search for one kind has spent and learned.
type Spending struct {
	// Left is the remaining budget, and Probes the number of probes that have been paid for.
	Left, Probes int
	// Exhausted reports that a candidate was left out for lack of budget.
	Exhausted bool
	// Dropped describes the guesses that did not help. Harmful reports that one of them kept a sample from being
	// admitted.
	Dropped []string
	Harmful bool

	// tried holds the needs whose candidates have had their probes.
	tried map[triedNeed]bool
}

type triedNeed struct {
	sample string
	stage  Stage
	key    string
}

// NewSpending returns the initial Spending of one of an operator's kinds.
func NewSpending(kinds int) *Spending {
	return &Spending{Left: max(minKindBudget, totalBudget/max(kinds, 1)), tried: map[triedNeed]bool{}}
}

// Affords reports whether a probe with some steps leaves the given reserve.
func (l *Spending) Affords(steps, reserve int) bool {
	enough := l.Left-max(steps, minProbeCost) >= reserve
	l.Exhausted = l.Exhausted || !enough
	return enough
}

// Pay takes a probe with some steps out of the budget.
func (l *Spending) Pay(steps int) { l.Left, l.Probes = l.Left-max(steps, minProbeCost), l.Probes+1 }

// drop records a guess that has turned the outcome from into next, and did not help.
func (l *Spending) drop(what string, from, next *ProbeOutcome) {
	why := "it does not help"
	if next.Stage < from.Stage || next.Stage == Rejected && next.Rejection != from.Rejection {
		why = next.Shortfall
	}
	l.Harmful = l.Harmful || next.Stage < from.Stage
	if line := fmt.Sprintf("%s: %s", what, why); !slices.Contains(l.Dropped, line) {
		l.Dropped = append(l.Dropped, line)
	}
}
