package campaign

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/internal/triage/doubt"
	"github.com/vmreplay/vmreplay/sim/story/check"
)

// needsLag reports whether the named check, which fails in a case, objects to an endless loop that ends if the
// operator's cache keeps up with its writes. A loop that ends in a panic or an exit instead does not count.
func (rn *Runner) needsLag(c Case, failed string) bool {
	if !doubt.IsUnrest(c.Scenario.Story, failed) {
		return false
	}
	latency := freshCache
	latency.Request = c.Latency.Request
	r := rn.Run(Case{Scenario: c.Scenario, Seed: c.Seed, Latency: latency, Extra: c.Extra, Limits: c.Limits})
	return r.Status == simrun.Judged && !slices.ContainsFunc(r.Failed(), func(name string) bool {
		return doubt.IsUnrest(r.Story, name) || name == check.NoPanic || name == check.NoExit
	})
}
