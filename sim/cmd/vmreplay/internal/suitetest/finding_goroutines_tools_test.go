//go:build tools

package suitetest

import (
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/clitest"
)

func TestDebugStopsAtTheLinesOfAStall(t *testing.T) {
	clitest.UsePinnedDelve(t, checkout)
	session := inTickets(t, "debug", temporaryInput(t, "sale.yaml", lostSale))
	session.Stdin = strings.NewReader("continue\nclearall\ncontinue\nquit\n")
	session.expect(exitOK, `Breakpoint 1\] .*\(\*Office\).Sell\(\)`, `as it does without a debugger`)
}
