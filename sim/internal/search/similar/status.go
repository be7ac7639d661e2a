package similar

import "github.com/vmreplay/vmreplay/sim/internal/util/verdict"

// A ReplayStatus says whether a saved bug is still there.
type ReplayStatus int

const (
	// Inconclusive means that a run got stuck or was interrupted, or that the suite's set-up has failed. That is no pass,
	// because a false fix may spin where the bug failed. It is the zero value.
	Inconclusive ReplayStatus = iota
	// Absent means that the suite no longer has a test of the schedule, or skips it, or that the binary lacks a capability.
	Absent
	// Untested means that a saved fault had no effect, and that no similar schedule could take its place.
	Untested
	// FailsAnyway means that the test fails without the faults too.
	FailsAnyway
	// Fails means that the saved schedule shows the bug.
	Fails
	// FailsNearby means that the saved schedule passes, but a similar one shows the bug.
	FailsNearby
	// Passes means that neither the saved schedule nor a similar one shows the bug.
	Passes
)

// A ReplayPolicy holds what the user has said about a saved finding.
type ReplayPolicy struct {
	// Strict makes it a failure if the finding is not tested.
	Strict bool
	// Accepted reports that the finding's file or a baseline accepts its failure.
	Accepted bool
	// NeedsOtherTags reports that the finding was saved with build tags that the command lacks, so another command answers for it.
	NeedsOtherTags bool
}

// Result returns the verdict of a replay. A finding that could not be tested has no verdict, unless even its failure would
// pass.
func (s ReplayStatus) Result(p ReplayPolicy) verdict.ItemResult {
	switch s {
	case Passes:
		return verdict.Passed
	case Fails, FailsNearby, FailsAnyway:
		return passedIf(p.Accepted)
	case Absent, Untested:
		return p.resultOfUntested()
	default:
		return verdict.Unfinished
	}
}

func (p ReplayPolicy) resultOfUntested() verdict.ItemResult {
	switch {
	case p.Strict:
		return verdict.Failed
	case p.Accepted || p.NeedsOtherTags:
		return verdict.Passed
	}
	return verdict.Unfinished
}

func passedIf(isTolerated bool) verdict.ItemResult {
	if isTolerated {
		return verdict.Passed
	}
	return verdict.Failed
}
