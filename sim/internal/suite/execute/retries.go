package execute

import (
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// laterPasses counts, for each Go test that has failed, the passes since its last failure. Ginkgo cannot run its specs twice
// in one process.
type laterPasses map[wire.Test]int

func (l *laterPasses) observe(change wire.TestProgress) {
	if *l == nil {
		*l = laterPasses{}
	}
	_, hasFailed := (*l)[change.Test]
	switch {
	case change.Kind != wire.GoTest:
	case change.State == wire.Failed:
		(*l)[change.Test] = 0
	case change.State == wire.Passed && hasFailed:
		(*l)[change.Test]++
	}
}

// acceptRetries moves the failures of a run to Retried if TestMain has called m.Run again, each failed test has passed
// throughout a later call, and the binary has ended with exit code 0. A TestMain that only hides a failure gains nothing.
func (l laterPasses) acceptRetries(r *suite.SuiteResult, args suite.Args) {
	if !r.Passed() {
		return
	}
	var retried []wire.Test
	for _, f := range r.Failures {
		if l[f.Test] < runsPerCall(args) {
			return
		}
		retried = append(retried, f.Test)
	}
	r.Retried = retried
	r.Failures = nil
	r.Counts.Failed = 0
}

// runsPerCall returns how often one call of m.Run runs each test.
func runsPerCall(args suite.Args) int {
	count, _ := strconv.ParseInt(args.Value("test.count"), 0, 0) // the flag may be absent
	processorCounts := 1 + strings.Count(args.Value("test.cpu"), ",")
	return max(int(count), 1) * processorCounts
}
