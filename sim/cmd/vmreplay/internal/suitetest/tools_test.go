//go:build tools

package suitetest

import (
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/clitest"
)

func TestTestUnderMake(t *testing.T) {
	vmreplayTest(t, suiteFixture, "--", "make", "test", "PACKAGES=./features -run Makefile -count 2").expect(exitOK, `2 passed, 0 failed`)
	vmreplayTest(t, suiteFixture, "--", "make", "test", "PACKAGES=./features -run Makefile -short").expect(exitOK, `0 passed, 0 failed, 1 skipped`)
}

func TestDebugStopsAtTheCauseInASuite(t *testing.T) {
	clitest.UsePinnedDelve(t, checkout)
	on := onStaleList(t)
	session := on("debug")
	session.Stdin = strings.NewReader("print len(tokens.Items)\nprint account.Annotations[\"ready\"]\ncontinue\nquit\n")
	session.expect(exitOK, `read Secret #2\), which is the cause`, `^=>.*r.List\(ctx, &tokens`, `\b0\n.*"true"$`, `as it does without a debugger`)
	on("debug", "--at=999").expect(exitBadInput, `--at: expected a step from 1 to`)
	on("debug").with("FIXED=duplicate").expect(exitBadInput, `expected a run that fails`)
}
