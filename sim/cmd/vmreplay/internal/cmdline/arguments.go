package cmdline

import (
	"fmt"

	"github.com/spf13/cobra"
)

// What the arguments of commands name.
const (
	AFinding  = "the ID of a finding or the path of a scenario"
	AScenario = "the path of a scenario or of a folder of scenarios"
)

// AtLeastOne accepts one argument or more. Unlike the validators of cobra, it says what a missing argument names.
func AtLeastOne(what string) cobra.PositionalArgs {
	return func(c *cobra.Command, args []string) error {
		if len(args) == 0 {
			return fmt.Errorf("expected %s, found no argument: see %s --help", what, c.CommandPath())
		}
		return nil
	}
}

// ExactlyOne is like atLeastOne, but rejects a second argument.
func ExactlyOne(what string) cobra.PositionalArgs {
	return func(c *cobra.Command, args []string) error {
		if len(args) > 1 {
			return fmt.Errorf("expected %s, found %d arguments: give one at a time", what, len(args))
		}
		return AtLeastOne(what)(c, args)
	}
}
