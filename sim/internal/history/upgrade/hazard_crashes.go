package upgrade

import (
	"cmp"
	"fmt"

	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
)

// crashes returns a hazard if a process of the last release panics or keeps exiting.
func (t *UpgradeTrial) crashes() []Hazard {
	crash := func(reason string) []Hazard {
		return []Hazard{{
			Type: Crashes, Rank: consequence.Crashes, Title: fmt.Sprintf("The operator crashes after the %s", t.event()),
			Effect: []string{reason}, Cause: []string{t.actor() + " cannot handle the existing objects"},
		}}
	}
	for _, exit := range t.Result.Exits {
		if exit.At >= t.From && t.takesOver(exit.Process) {
			return crash(cmp.Or(exit.Value, exit.Summary()))
		}
	}
	for _, p := range t.Result.Trace.Recovered {
		if p.At >= t.From && t.takesOver(p.Process) {
			return crash("a reconcile panics: " + p.Text)
		}
	}
	return nil
}
