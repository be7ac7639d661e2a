package suite

import (
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

func TestASearchAllowsAtLeastTheUsualTimeout(t *testing.T) {
	for arg, want := range map[string]time.Duration{
		"-test.v": usualTimeout, "-test.timeout=5s": usualTimeout, "-test.timeout=2h": 2 * time.Hour, "-test.timeout=0s": unlimitedTimeout,
	} {
		s := BuiltSuite{Args: Args{arg}}
		if got := s.timeout() - timeForFaults; got != want {
			t.Errorf("%s: got %v, want %v", arg, got, want)
		}
	}
}

func TestArgumentsOfRuns(t *testing.T) {
	s := &BuiltSuite{Options: Options{Seed: 1}, Args: strings.Fields("-test.v=true -test.count 3 -ginkgo.focus web -ginkgo.fail-fast -ginkgo.junit-report=out.xml -ginkgo.seed=5 -own=1")}
	args := func(seed uint64, tests ...string) string {
		return strings.Join(s.Case(seed, &FaultPlan{SearchSettings: wire.SearchSettings{Tests: tests}}).Args, " ")
	}
	expect := func(what, got, want string) {
		if got != want {
			t.Errorf("%s: got %q, want %q", what, got, want)
		}
	}
	expect("a round", args(1), "-ginkgo.focus web -ginkgo.seed=5 -own=1")
	expect("a round in another order", args(2), "-ginkgo.focus web -own=1")
	expect("a schedule", args(1, "spec"), "-ginkgo.seed=5 -own=1")
	expect("a schedule of Ginkgo v1", args(1, "TestAPIs"), "-ginkgo.focus web -ginkgo.seed=5 -own=1")
}
