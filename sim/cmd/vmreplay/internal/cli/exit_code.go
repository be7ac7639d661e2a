package cli

import (
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/explore"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// WholeCommand is the item of the record that fails if a command cannot go on, for example after bad input or a signal.
var WholeCommand = verdict.Item{Kind: verdict.Command, Name: "vmreplay"}

// testsNothing lists the commands that succeed without a result, because their work is to print or to write something.
// Every other command has to record what it has tested.
var testsNothing = []string{
	"help", "completion", cobra.ShellCompRequestCmd, "version", "cache",
	"new", "init", "bind", "fake", "bundle", "export",
	"explain", "schema", "validate", "list", "fields",
	"show", "debug", "watch", "serve", explore.WorkerCommand,
}

// ExitCode returns the exit code of the command c, which has ended.
func (a *App) ExitCode(c *cobra.Command) verdict.Code {
	switch {
	case len(a.Record.Objections()) > 0:
		return a.Record.Code()
	case a.relayed != nil:
		return *a.relayed
	case needsNoResult(c):
		return verdict.Done()
	}
	return a.Record.Code()
}

// needsNoResult reports whether a command tests nothing, or has only printed its help.
func needsNoResult(c *cobra.Command) bool {
	wantsHelp, _ := c.Flags().GetBool("help") // false for a command without the flag
	if wantsHelp || !c.HasParent() {
		return true
	}
	for c.Parent().HasParent() {
		c = c.Parent()
	}
	return slices.Contains(testsNothing, c.Name())
}

// Stopped records that the command has ended before its work did. It returns nil, for the command to return.
func (a *App) Stopped(reason string) error {
	a.Record.Set(WholeCommand, verdict.Unfinished, reason)
	return nil
}

// Interrupted is like stopped, and also prints what the signal means for the results.
func (a *App) Interrupted(consequence string) error {
	reason := "interrupted: " + consequence
	fmt.Fprintln(a.Err, reason)
	return a.Stopped(reason)
}

// Relay makes the command end with the exit code of the program for which it stands in.
func (a *App) Relay(code int) { a.relayed = new(verdict.Relay(code)) }
