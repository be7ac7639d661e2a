package main

import (
	"cmp"
	"strings"

	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cli"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cmdline"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/command/saved"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/packs"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
)

func listCommand(a *cli.App) *cobra.Command {
	s := scenariofiles.Selection{Variant: scenariofiles.All}
	var variants bool
	c := &cobra.Command{
		Use:   "list [PATH...]",
		Short: "list the scenarios, or the variants of the controllers",
		Long: `list prints the name, labels and description of each scenario. run, matrix and list take
--label to select scenarios. With --variants it describes the variants of each controller.`,
		Example: `  vmreplay list
  vmreplay list --label control --controller kube-ovn
  vmreplay list --variants`,
		RunE: func(_ *cobra.Command, paths []string) error {
			if err := s.Validate(); err != nil {
				return err
			}
			rows := variantList(&s)
			if !variants {
				scenarios, err := s.Load(paths)
				if err == nil {
					scenarios, err = s.Filter(scenarios)
				}
				if err != nil {
					return err
				}
				rows = scenarioList(scenarios)
			}
			return report.List(a.Out, rows, a.TableOptions(false))
		},
	}
	a.FilterFlags(c.Flags(), &s)
	c.Flags().BoolVar(&variants, "variants", false, "list the variants of the controllers instead")
	cmdline.CompleteSelection(c)
	takesScenarios(a, c, &s, loadWithFindings, saved.Scenarios)
	return c
}

func variantList(s *scenariofiles.Selection) [][]string {
	rows := [][]string{{"CONTROLLER", "VARIANT", "DESCRIPTION"}}
	for _, subject := range packs.Simulator().Subjects() {
		for _, v := range subject.Variants {
			if s.Controller == "" || s.Controller == subject.Type {
				rows = append(rows, []string{subject.Type, v, subject.About[v]})
			}
		}
	}
	return rows
}

func scenarioList(scenarios []*run.LoadedScenario) [][]string {
	rows := [][]string{{"SCENARIO", "CONTROLLER", "LABELS", "DESCRIPTION"}}
	for _, s := range scenarios {
		rows = append(rows, []string{s.Metadata.Name, cmp.Or(s.Type(), "-"), cmp.Or(strings.Join(s.Metadata.Labels, ","), "-"), report.Title(s.Description)})
	}
	return rows
}
