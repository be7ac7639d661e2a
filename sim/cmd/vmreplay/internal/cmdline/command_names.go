package cmdline

import (
	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
)

// CommandNames returns the names of the commands directly below parent, except the hidden ones.
func CommandNames(parent *cobra.Command) []string {
	var names []string
	for _, c := range parent.Commands() {
		if c.IsAvailableCommand() {
			names = append(names, c.Name())
		}
	}
	return names
}

// IsCommand rejects an unknown command.
func IsCommand(root *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	return scenariofiles.UnknownValue("vmreplay", "command", args[0], CommandNames(root))
}
