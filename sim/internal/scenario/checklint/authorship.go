package checklint

import (
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
)

// An Authorship says who has written a scenario. vmreplay lists all checks and stubs that might apply, whereas an author means
// each one.
type Authorship int

// The values of Authorship.
const (
	Authored  Authorship = iota
	Edited               // vmreplay wrote the scenario, and the user may have added checks
	Generated            // vmreplay wrote the scenario, or saved it as a finding
)

// isGenerated reports whether vmreplay has listed a check among all those of a scenario.
func (a Authorship) isGenerated(c *check.Check, all []check.Check) bool {
	if a == Generated {
		return true
	}
	// A copy of a generated scenario may lack the comment that marks it, and so do the files of early releases.
	beganAsGenerated := a == Edited || oracle.HasGeneralChecks(all)
	return beganAsGenerated && oracle.IsGenerated(c, all)
}
