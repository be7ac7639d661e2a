package faults

import (
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/narrate"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/story/check"
	"github.com/vmreplay/vmreplay/sim/story/fault"
)

// An Account is what the failing run says about a finding, in words for people.
type Account = finding.Account

// account describes a failing run, which it compares with the player's reference run.
func (p *Player) account(failing *simrun.Result, schedule fault.Schedule, mark Mark) Account {
	failure := narrate.Failure{Run: failing, Check: p.analyzer.FirstFailed(failing), Faults: schedule, Cause: p.analyzer.Cause(failing), Mark: mark}
	failure.Write, failure.Omitted = p.analyzer.DifferingWrite(failing)
	return failure.Account()
}

// AccountOf describes a check that fails in a scenario as it is written.
func AccountOf(r *simrun.Result, failed *check.Result) Account {
	return narrate.AsWritten(r, failed, Mark{})
}
