package plainrun

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A TracedCommand is one vmreplay test.
type TracedCommand struct {
	Trace  string
	Suites []*TracedSuite
	// Overview lists the causes of the failures with all their tests, of which the summary has named only a few.
	Overview []string `json:",omitempty"`
}

// A TracedSuite is the plain run of one test binary.
type TracedSuite struct {
	suite.BuiltSuite
	// Began is the real time at which the binary has started.
	Began time.Time
	// Ending says how the run has ended, Hash covers its traces and verdicts, and Elapsed is its virtual time. Begun holds
	// the tests in the order of their starts, which only a process of ginkgo -p needs.
	Ending  suite.Ending
	Hash    uint64
	Elapsed time.Duration
	Begun   []wire.Test `json:",omitempty"`
	// WhyNotRepeated is the result of that method of suite.SuiteResult.
	WhyNotRepeated string `json:",omitempty"`
	// Tests begins with the tests that have not passed. It lists a test once for each of its runs, and lacks the skipped ones.
	Tests []TracedTest
}

// A TracedTest is the verdict of a test.
type TracedTest struct {
	wire.Test
	// State is wire.Running if the run has ended during the test.
	State wire.TestState
	// Explanation is what the summary has said about the test.
	Explanation []string `json:",omitempty"`
	// Lack is set if the test has passed, and that pass does not count. It is the result of suite.SuiteResult.LackOf.
	Lack string `json:",omitempty"`
}

// SetResult takes the verdicts of the run.
func (s *TracedSuite) SetResult(r *suite.SuiteResult) {
	s.Ending = r.Ending
	s.Hash = r.Hash
	s.Elapsed = r.Elapsed
	s.WhyNotRepeated = r.WhyNotRepeated()
	if len(r.OtherKubernetes) == 0 { // the version may come from a variable that a later command lacks
		s.Kubernetes = r.Kubernetes
	}
	if s.Args.Value("ginkgo.parallel.host") != "" {
		s.Begun = r.Begun
	}
	for _, f := range r.Failures {
		s.Tests = append(s.Tests, TracedTest{Test: f.Test, State: wire.Failed})
	}
	for _, test := range r.Unfinished {
		s.Tests = append(s.Tests, TracedTest{Test: test, State: wire.Running})
	}
	runner := runnerOfSpecs(r.Begun)
	lacks := map[wire.Test]string{}
	for _, test := range r.PassesForLack() {
		lacks[test] = r.LackOf(test)
	}
	for _, test := range r.Successes {
		if test.Kind != wire.SuiteNode && test != runner && r.Share.Counts(test) {
			s.Tests = append(s.Tests, TracedTest{Test: test, State: wire.Passed, Lack: lacks[test]})
		}
	}
}

// runnerOfSpecs returns the Go test that runs Ginkgo, or the zero value. Its timeline would be that of the whole suite.
func runnerOfSpecs(begun []wire.Test) wire.Test {
	first := slices.IndexFunc(begun, func(t wire.Test) bool { return t.Kind == wire.Spec })
	if first <= 0 {
		return wire.Test{}
	}
	return begun[first-1]
}
