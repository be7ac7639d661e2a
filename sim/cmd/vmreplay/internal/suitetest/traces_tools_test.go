//go:build tools

package suitetest

import (
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/clitest"
)

func TestDebugStopsInAFailingAndInAPassingTest(t *testing.T) {
	clitest.UsePinnedDelve(t, checkout)
	dir := dependentModule(t)
	trace := vmreplayTest(t, dir, "--simulate").printedTrace(exitFailed)
	for _, test := range []string{"TestFinds", "TestLeaves"} {
		session := vmreplay(t, dir, "debug", trace, "--test", test)
		session.Stdin = strings.NewReader("clearall\ncontinue\nquit\n")
		session.expect(exitOK, `Breakpoint 1\] .*\.`+test+`\(\)`, `as it does without a debugger`)
	}
}
