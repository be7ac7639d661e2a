package cli

import (
	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim/internal/suite/console"
	"github.com/vmreplay/vmreplay/sim/internal/suite/summary"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// sayVerdict ends the text for people of the command c, after any error of the replays or of the report files.
func (a *App) sayVerdict(c *cobra.Command) {
	if !a.endsWithVerdict(c) {
		return
	}
	line := summary.VerdictLine(&a.Record)
	if a.IsPlainTest {
		line = summary.LastLine(&a.Record)
	}
	if line == "" {
		return
	}
	if a.Extent != "" && a.Record.Passed() {
		line += " with " + a.Extent
	}
	if shard := c.Flags().Lookup("shard"); shard != nil && shard.Changed && a.Record.Passed() {
		line += " in this shard; vmreplay merge has the verdict of all"
	}
	console.Say(a.Err, line)
}

// endsWithVerdict reports whether a command has tested something, and has written text for people.
func (a *App) endsWithVerdict(c *cobra.Command) bool {
	if c.Hidden || a.relayed != nil || needsNoResult(c) {
		return false
	}
	if format := c.Flags().Lookup("format"); format != nil && format.Value.String() != format.DefValue { // a program may read both outputs
		return false
	}
	if a.Record.Passed() {
		return !a.Quiet
	}
	// A message of bad input is the whole answer of a command that has not begun.
	hasOnlyRefused := len(a.Record.Entries()) == 1 && a.Record.ResultOf(WholeCommand) == verdict.Rejected
	return !hasOnlyRefused
}
