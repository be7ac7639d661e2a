package similar

import (
	"fmt"
	"strings"
	"time"
)

// Attempts records the similar schedules that have run after a saved schedule passed.
type Attempts struct {
	// Unapplied lists the points of the saved faults that had no effect.
	Unapplied []string `json:"unapplied,omitempty"`
	// Tried counts the similar schedules that could have shown the bug.
	Tried int `json:"tried"`
	// Failed counts the schedules that showed the bug.
	Failed int `json:"failed"`
	// WithoutVerdict counts the schedules whose run got stuck or was nondeterministic.
	WithoutVerdict int `json:"withoutVerdict"`
	// LongestDelay is the longest delay in a schedule that passed.
	LongestDelay time.Duration `json:"-"`

	isInterrupted bool
}

// Status returns what the attempts say about the bug.
func (a *Attempts) Status() ReplayStatus {
	switch {
	case a.Failed > 0:
		return FailsNearby
	case a.WithoutVerdict > 0 || a.isInterrupted:
		return Inconclusive
	case a.Tried == 0 && len(a.Unapplied) > 0:
		return Untested
	}
	return Passes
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
	switch {
	case a.Failed > 0:
		return saved + ", but this similar one fails"
	case a.WithoutVerdict > 0:
		return fmt.Sprintf("%s, but %d of %s had no verdict", saved, a.WithoutVerdict, tried)
	case a.isInterrupted:
		return fmt.Sprintf("%s, but the replay was interrupted after %s", saved, tried)
	case a.Tried == 0:
		return fmt.Sprintf("%s, and there is no similar one to try, so only a new search can show that the %s is gone", saved, subject)
	}
	text := fmt.Sprintf("%s, and %s did not show the %s", saved, tried, subject)
	if a.LongestDelay > 0 {
		text += fmt.Sprintf(", with delays of up to %v", a.LongestDelay.Round(time.Millisecond))
	}
	return text
}
