package main

import (
	"fmt"

	"github.com/spf13/cobra"
)

// What the arguments of commands name.
const (
	aFinding  = "the ID of a finding or the path of a scenario"
	aScenario = "the path of a scenario or of a folder of scenarios"
)

// atLeastOne accepts one argument or more. Unlike the validators of cobra, it says what a missing argument names.
func atLeastOne(what string) cobra.PositionalArgs {
	return func(c *cobra.Command, args []string) error {
		if len(args) == 0 {
			return fmt.Errorf("expected %s, found no argument: see %s --help", what, c.CommandPath())
		}
		return nil
	}
}

// exactlyOne is like atLeastOne, but rejects a second argument.
func exactlyOne(what string) cobra.PositionalArgs {
	return func(c *cobra.Command, args []string) error {
		if len(args) > 1 {
			return fmt.Errorf("expected %s, found %d arguments: give one at a time", what, len(args))
		}
		return atLeastOne(what)(c, args)
	}
}
