// Package nearby holds the rule that scenarios and suites share for a saved schedule that passes.
//
// A change to the code can rename or remove the request that a saved fault names. The run then passes without the fault,
// which says nothing about the bug. So the replay runs similar schedules, and its result says what was tried. Search
// chooses these schedules for a scenario. Suites choose their own, because their decision points count from the start of a test.
package nearby

import (
	"fmt"
	"strings"
	"time"
)

// A NearbyOutcome is what the similar schedules say about a saved bug. The values appear in JSON.
type NearbyOutcome string

const (
	// Passed means that every similar schedule had a verdict, and that none showed the bug.
	Passed NearbyOutcome = "passed"
	// Failed means that a similar schedule shows the bug.
	Failed NearbyOutcome = "failed"
	// NoVerdict means that no similar schedule showed the bug, but that at least one had no verdict. That is no pass,
	// because a false fix may spin where the bug failed.
	NoVerdict NearbyOutcome = "no-verdict"
	// NothingToTry means that there is no similar schedule.
	NothingToTry NearbyOutcome = "nothing-to-try"
)

// Attempts records the similar schedules that have run after a saved schedule passed.
type Attempts struct {
	// Unapplied lists the points of the saved faults that had no effect.
	Unapplied []string `json:"unapplied,omitempty"`
	// Tried counts all similar schedules that have run.
	Tried int `json:"tried"`
	// Failed counts the schedules that showed the bug.
	Failed int `json:"failed"`
	// WithoutVerdict counts the schedules whose run got stuck or was nondeterministic.
	WithoutVerdict int `json:"withoutVerdict"`
	// LongestDelay is the longest delay in a schedule that passed.
	LongestDelay time.Duration `json:"-"`
}

// AddPass records a schedule that did not show the bug.
func (a *Attempts) AddPass(longestDelay time.Duration) {
	a.Tried++
	a.LongestDelay = max(a.LongestDelay, longestDelay)
}

// AddFailure records a schedule that showed the bug.
func (a *Attempts) AddFailure() {
	a.Tried++
	a.Failed++
}

// AddNoVerdict records a schedule whose run got stuck or was nondeterministic.
func (a *Attempts) AddNoVerdict() {
	a.Tried++
	a.WithoutVerdict++
}

// Conclusion applies the rule.
func (a *Attempts) Conclusion() NearbyOutcome {
	switch {
	case a.Failed > 0:
		return Failed
	case a.WithoutVerdict > 0:
		return NoVerdict
	case a.Tried == 0:
		return NothingToTry
	}
	return Passed
}

// Untested reports that the replay has tested nothing: a saved fault had no effect, and no other schedule took its place.
// Such a replay proves no fix, and fails under --strict.
func (a *Attempts) Untested() bool {
	return len(a.Unapplied) > 0 && a.Conclusion() == NothingToTry
}

// Describe says what was tried. subject is the word for what the schedule once showed, such as "race" or "bug".
func (a *Attempts) Describe(subject string) string {
	saved := "the saved schedule passes"
	if len(a.Unapplied) > 0 {
		saved = `the saved schedule no longer applies (the run has no "` + strings.Join(a.Unapplied, `", "`) + `")`
	}
	tried := fmt.Sprintf("%d similar schedules", a.Tried)
	if a.Tried == 1 {
		tried = "1 similar schedule"
	}
	switch a.Conclusion() {
	case Failed:
		return saved + ", but this similar one fails"
	case NoVerdict:
		return fmt.Sprintf("%s, but %d of %s had no verdict", saved, a.WithoutVerdict, tried)
	case NothingToTry:
		return fmt.Sprintf("%s, and there is no similar one to try, so only a new search can show that the %s is gone", saved, subject)
	}
	text := fmt.Sprintf("%s, and %s did not show the %s", saved, tried, subject)
	if a.LongestDelay > 0 {
		text += fmt.Sprintf(", with delays of up to %v", a.LongestDelay.Round(time.Millisecond))
	}
	return text
}
