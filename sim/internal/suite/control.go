package suite

import (
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// AsControl returns a control run without output, which ends when some tests have ended. The zero Test stands for what runs
// outside the tests, and lets the run go on to its end.
func (c Invocation) AsControl(tests []wire.Test) Invocation {
	count, _ := strconv.Atoi(c.Args.Value("test.count")) // the binary has accepted it
	c.Control = nil
	for _, test := range tests {
		if !slices.Contains(c.Control, test) {
			c.Control = append(c.Control, slices.Repeat([]wire.Test{test}, max(count, 1))...)
		}
	}
	c.Stdout = io.Discard
	c.Stderr = io.Discard
	return c
}

// ControlVerdicts reports for each test of Invocation.Control whether it has passed. A test without a verdict has no entry.
func (r *SuiteResult) ControlVerdicts() map[wire.Test]bool {
	passes := map[wire.Test]bool{}
	for _, test := range r.ControlPasses {
		passes[test] = true
	}
	for _, f := range r.Failures {
		passes[f.Test] = false
	}
	return passes
}

// TestsOf returns the tests of some failures.
func TestsOf(failures []FailedTest) (tests []wire.Test) {
	for _, f := range failures {
		tests = append(tests, f.Test)
	}
	return tests
}

// Neighbours returns the tests of a run that share a file of specs or a top-level Go test with the wanted ones, and the Go tests
// that run those specs. A spec of an Ordered container needs those before it.
func (r *SuiteResult) Neighbours(wanted []wire.Test) []wire.Test {
	groups := map[string]bool{}
	var lastGoTest wire.Test
	for _, test := range r.Begun {
		if test.Kind == wire.GoTest {
			lastGoTest = test
		}
		if slices.Contains(wanted, test) {
			groups[groupOf(test)] = true
			groups[groupOf(lastGoTest)] = true
		}
	}
	return slices.DeleteFunc(slices.Clone(r.Begun), func(test wire.Test) bool { return !groups[groupOf(test)] })
}

func groupOf(test wire.Test) string {
	if test.Kind == wire.GoTest {
		top, _, _ := strings.Cut(test.Name, "/")
		return top
	}
	return strings.TrimRight(test.Place, "0123456789")
}
