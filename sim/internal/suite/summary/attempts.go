package summary

import (
	"fmt"

	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/session"
)

// attemptNotes says what a command gains by repeating a passing suite, and how to repeat a failed attempt by itself.
func attemptNotes(r *session.SuiteRecord) []string {
	switch {
	case r.EarlierPasses == 0 || r.Traced == nil:
		return nil
	case r.Passed():
		return []string{"the command repeats this suite, each time with the next seed and without faults: --for 1m also searches for races"}
	case !r.HasVerdict():
		return nil
	}
	flags := fmt.Sprintf("--seed %d", r.Traced.Seed)
	if seed := r.Args.Value("ginkgo.seed"); seed != "" {
		flags += " and Ginkgo's seed " + seed
	}
	return []string{fmt.Sprintf("attempt %d has failed: to begin with that attempt, pass %s", r.EarlierPasses+1, flags)}
}
