package main

import (
	"fmt"
	"io"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cli"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cmdline"
	"github.com/vmreplay/vmreplay/sim/internal/finding/export"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/util/wholefile"
)

func exportCommand(a *cli.App) *cobra.Command {
	var s scenariofiles.Selection
	var seed uint64
	var format, output string
	var clusterScoped bool
	c := &cobra.Command{
		Use:   "export FINDING",
		Short: "write a finding as a kubectl script or a Ginkgo spec, which need no vmreplay",
		Long: `export writes a finding that needs no fault as a test that fails until the bug is fixed:
a bash script for kubectl and a test cluster, or a Ginkgo spec for the operator's envtest
suite. FINDING is a finding's ID or a scenario file. The code must still have the bug.

export first runs the exported steps in the simulation. If they do not show the bug, or if
kubectl cannot see it, export writes nothing, says why, and exits with code 2.`,
		Example: `  vmreplay export 3f9a12c4 --out repro.sh
  vmreplay export 3f9a12c4 --format ginkgo --out internal/controller/labels_test.go`,
		Args:              cmdline.ExactlyOne(cmdline.AFinding),
		ValidArgsFunction: cmdline.CompleteScenarios,
		RunE: func(_ *cobra.Command, args []string) error {
			if output == "-" {
				output = ""
			}
			render, err := exportFormat(a, format, output, export.ScriptScope(clusterScoped))
			if err != nil {
				return err
			}
			p, err := planFindings(a, &s, args)
			if err != nil {
				return err
			}
			defer p.Close()
			if len(p.Cases) != 1 {
				return fmt.Errorf("%s: export takes one scenario and one variant, found %d runs: name a file", args[0], len(p.Cases))
			}
			c := &p.Cases[0]
			run := func(loaded *run.LoadedScenario) *run.Result {
				return simulator.Run(a.T, loaded, c.Variant, c.Options(seed))
			}
			var text string
			exported, err := export.Rehearse(run(c.Scenario), run)
			if err == nil {
				text, err = render(exported)
			}
			switch {
			case err != nil:
				return fmt.Errorf("%s cannot be exported: %w\nvmreplay show replays it, and its scenario is a regression test for vmreplay run", args[0], err)
			case output == "":
				_, err = io.WriteString(a.Out, text)
			default:
				if err = wholefile.Create(output, []byte(text)); err != nil {
					err = fmt.Errorf("--out: %w", err)
				}
			}
			return err
		},
	}
	c.Flags().StringVar(&format, "format", "script", "script or ginkgo")
	c.Flags().StringVar(&output, "out", "", "write to this new file instead of standard output; a spec joins the suite in that folder")
	c.Flags().BoolVar(&clusterScoped, "cluster-scoped", false, "let a script create cluster-scoped objects; it stops if one exists, and deletes only its own")
	c.Flags().StringVar(&s.Variant, "variant", "", cli.OneVariantUsage)
	c.Flags().Uint64Var(&seed, "seed", 1, cli.SeedUsage)
	a.TreeFlags(c, &s)
	a.SourceFlags(c.Flags(), &s.CodeSource)
	cmdline.CompleteWords(c, "format", "script", "ginkgo")
	cmdline.CompleteSelection(c)
	return c
}

// exportFormat returns the renderer that --format names. It reports a wrong --out before anything is built.
func exportFormat(a *cli.App, format, output string, scope export.ScriptScope) (render func(*export.ExportPlan) (string, error), err error) {
	suite := export.Scaffold
	switch {
	case format == "script" && strings.HasSuffix(output, ".go"):
		return nil, fmt.Errorf("--out: expected the name of a bash script, found %q: add --format ginkgo for a spec", output)
	case format == "script":
		return func(p *export.ExportPlan) (string, error) { return p.Script(scope) }, nil
	case format != "ginkgo":
		return nil, scenariofiles.UnknownValue("--format", "format", format, []string{"ginkgo", "script"})
	case output == "":
	case !strings.HasSuffix(output, "_test.go"):
		return nil, fmt.Errorf("--out: expected a name that ends in _test.go, found %q", output)
	default:
		if suite, err = export.SuiteIn(filepath.Dir(output)); err != nil {
			return nil, fmt.Errorf("--out: %w", err)
		}
		if !suite.HasManager {
			fmt.Fprintln(a.Err, "warning: the spec needs running controllers, and the suite creates no manager: start one in its BeforeSuite, as docs/start/findings.md#exporting-a-finding shows")
		}
	}
	return func(p *export.ExportPlan) (string, error) { return p.Spec(suite) }, nil
}
