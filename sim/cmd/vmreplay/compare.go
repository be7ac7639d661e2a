package main

import (
	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cli"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cmdline"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/command/saved"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
)

func compareCommand(a *cli.App) *cobra.Command {
	var s scenariofiles.Selection
	r := newRunner(a)
	c := &cobra.Command{
		Use:   "compare [PATH...]",
		Short: "run scenarios on the models and on the real programs, and print the differences",
		Long: `compare runs each scenario twice: as it is written, and with real programs instead of
its models and fakes. It prints both verdicts, and each check that passes in only one
of the two runs.

--real NAME=DIR names the checkout of a product that a pack knows. For any other program,
a tree's "plays" key in vmreplay.yaml names the type of controller or the fake that it
replaces, and "as" maps its patch sets to the model's variants:

  trees:
    - {name: ours, dir: ../ours, binding: binding_test.go, patches: 'patches/*.diff',
       plays: TYPE, as: [none=VARIANT, all=VARIANT]}
    - {name: theirs, dir: ../theirs, package: ./cmd, main: {},
       plays: FAKE, objects: [installed.yaml]}

Two releases can replace one type, each for its own variant. Real code takes no virtual
time, so a program that replaces a fake receives its watch events late by that fake's
latency, such as scheduler.latency. With --real, run, matrix, show, explore, gate and
watch run only the real side.

Exit codes: 0 the same checks fail on both sides, 1 they differ, 2 bad input, 3 a run
hung or was nondeterministic.`,
		Example: `  vmreplay compare scenarios/ovn --real kubevirt=../kubevirt --quiet
  vmreplay compare scenarios --trees trees.yaml --real ours`,
		RunE: func(_ *cobra.Command, paths []string) error {
			pairs, record, err := r.Compare(&s, paths)
			if err != nil {
				return err
			}
			a.Record.Add(record)
			return report.Compare(a.Out, pairs, a.TableOptions(false))
		},
	}
	a.SelectionFlags(c.Flags(), &s, &r.Seed)
	a.AllTreesFlags(c, &s, scenariofiles.All)
	a.VerbosityFlags(c.Flags(), "print only the runs that differ", "")
	cmdline.CompleteSelection(c)
	takesScenarios(a, c, nil, runScenarios, saved.Scenarios)
	return c
}
