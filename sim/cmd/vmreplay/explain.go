package main

import (
	"io"

	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cli"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/command"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/command/autoproject"
	"github.com/vmreplay/vmreplay/sim/internal/packs"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
)

func explainCommand(a *cli.App) *cobra.Command {
	var all bool
	var source scenariofiles.CodeSource
	c := &cobra.Command{
		Use:   "explain [KEYWORD]",
		Short: "explain a keyword of the scenario language: a check, an event, a fault, a kind",
		Long: `explain prints what a keyword means, its fields and an example. It knows the parts of a
scenario (timeline), checks (eventually), events (cordon), faults (delay), their fields
(gracePeriod), kinds (Pod), settings (scheduler.latency), fakes and fixtures.

Without a keyword it lists them all. Given a family, such as events, it lists its members.`,
		Example: `  vmreplay explain backoff
  vmreplay explain events
  vmreplay explain --all > reference.md`,
		Args: cobra.MaximumNArgs(1),
		ValidArgsFunction: func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
			return command.KeywordNames(command.Topics(packs.Simulator())), cobra.ShellCompDirectiveNoFileComp
		},
		RunE: func(c *cobra.Command, args []string) error {
			if len(source.CRDs) == 0 && command.ConcernsKinds(args) {
				defer autoproject.AddKinds(c.Context(), tryOptions(a), &source).Close()
			}
			m, err := source.Simulator()
			if err != nil {
				return err
			}
			text, topics := "", command.Topics(m)
			switch {
			case all:
				text = command.ReferenceMarkdown(topics)
			case len(args) == 0:
				text = command.ListKeywords(topics)
			default:
				text, err = command.ExplainKeyword(args[0], topics)
			}
			if err != nil {
				return err
			}
			_, err = io.WriteString(a.Out, text)
			return err
		},
	}
	c.Flags().BoolVar(&all, "all", false, "print the whole reference as Markdown")
	a.SourceFlags(c.Flags(), &source)
	return c
}
