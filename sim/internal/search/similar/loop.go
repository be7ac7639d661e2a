package similar

import "time"

// SimilarSchedules supplies the schedules S that resemble a saved one, and judges their runs R.
type SimilarSchedules[S, R any] interface {
	// Next returns the schedules to run now, or none if all have run. It may use what Judge has seen.
	Next() []S
	// Run returns the run of each schedule. The runs may be parallel.
	Run([]S) []R
	// Judge says what a run shows. It may make further runs.
	Judge(S, R) Sighting
	// LongestDelay returns the longest delay that a schedule puts to the test.
	LongestDelay(S) time.Duration
}

// A Sighting is what the run of one similar schedule says about the saved bug.
type Sighting int

const (
	// Stuck means that the run has hung or was nondeterministic. It is the zero value.
	Stuck Sighting = iota
	// Interrupted means that the user has ended the replay.
	Interrupted
	// Irrelevant means that the run could not have shown the bug, for example because its fault had no effect.
	Irrelevant
	// LacksBug means that the run could have shown the bug, and has not.
	LacksBug
	// ShowsBug means that the run fails as the saved schedule once did.
	ShowsBug
)

// Try runs similar schedules until one shows the bug. unapplied lists the points of the saved faults that had no effect.
//
// After a run has got stuck, Try still judges the runs that it has, because a failure is the more useful answer. It starts no
// further ones, because each of them may hang for many seconds too.
func Try[S, R any](unapplied []string, similar SimilarSchedules[S, R]) Attempts {
	a := Attempts{Unapplied: unapplied}
	for a.WithoutVerdict == 0 {
		schedules := similar.Next()
		if len(schedules) == 0 {
			break
		}
		for i, run := range similar.Run(schedules) {
			switch similar.Judge(schedules[i], run) {
			case Irrelevant:
			case LacksBug:
				a.Tried++
				a.LongestDelay = max(a.LongestDelay, similar.LongestDelay(schedules[i]))
			case ShowsBug:
				a.Tried++
				a.Failed++
				return a
			case Interrupted:
				a.isInterrupted = true
				return a
			default:
				a.Tried++
				a.WithoutVerdict++
			}
		}
	}
	return a
}
