package main

import (
	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/packs"
	"github.com/vmreplay/vmreplay/sim/report/files"
)

// completeSelection adds shell completion for --variant and --controller.
func completeSelection(c *cobra.Command) {
	completeVariants(c, scenario.All)
	completeWords(c, "controller", scenario.ControllerTypes()...)
}

// completeVariants completes --variant with the variants of all controllers and further values.
func completeVariants(c *cobra.Command, further ...string) {
	for _, subject := range packs.Simulator().Subjects() {
		further = append(further, subject.Variants...)
	}
	completeWords(c, "variant", further...)
}

// completeScenarios completes arguments with folders and YAML files.
func completeScenarios(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
	return []string{"yaml"}, cobra.ShellCompDirectiveFilterFileExt
}

// completeWords completes the value of a flag, if the command has that flag.
func completeWords(c *cobra.Command, flag string, words ...string) {
	completeFlag(c, flag, words, cobra.ShellCompDirectiveNoFileComp)
}

// completeReports completes the formats of --report, up to the equals sign.
func completeReports(c *cobra.Command) {
	var forms []string
	for _, name := range files.Names() {
		forms = append(forms, name+"=")
	}
	completeFlag(c, "report", forms, cobra.ShellCompDirectiveNoSpace|cobra.ShellCompDirectiveNoFileComp)
}

func completeFlag(c *cobra.Command, flag string, words []string, how cobra.ShellCompDirective) {
	if c.Flags().Lookup(flag) == nil {
		return
	}
	answer := func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) { return words, how }
	if err := c.RegisterFlagCompletionFunc(flag, answer); err != nil {
		panic(err) // the flag was registered twice, which is a bug
	}
}
