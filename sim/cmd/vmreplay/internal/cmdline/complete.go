package cmdline

import (
	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim/internal/finding/report/files"
	"github.com/vmreplay/vmreplay/sim/internal/packs"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
)

// CompleteSelection adds shell completion for --variant and --controller.
func CompleteSelection(c *cobra.Command) {
	CompleteVariants(c, scenariofiles.All)
	CompleteWords(c, "controller", scenariofiles.ControllerTypes()...)
}

// CompleteVariants completes --variant with the variants of all controllers and further values.
func CompleteVariants(c *cobra.Command, further ...string) {
	for _, subject := range packs.Simulator().Subjects() {
		further = append(further, subject.Variants...)
	}
	CompleteWords(c, "variant", further...)
}

// CompleteScenarios completes arguments with folders and YAML files.
func CompleteScenarios(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
	return []string{"yaml"}, cobra.ShellCompDirectiveFilterFileExt
}

// CompleteWords completes the value of a flag, if the command has that flag.
func CompleteWords(c *cobra.Command, flag string, words ...string) {
	completeFlag(c, flag, words, cobra.ShellCompDirectiveNoFileComp)
}

// CompleteReports completes the formats of --report, up to the equals sign.
func CompleteReports(c *cobra.Command) {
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
