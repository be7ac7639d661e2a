package main

import (
	"bytes"
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cli"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cmdline"
	"github.com/vmreplay/vmreplay/sim/internal/build/checkout"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/replay"
	"github.com/vmreplay/vmreplay/sim/internal/util/wholefile"
)

const gateHelp = `gate checks a series of patches for a controller's source tree. It runs the scenarios
with all patches, with none, with each alone and with each left out, and prints which
patch fixes which scenario. It fails if a patch changes no verdict, if a control
scenario fails, or if a verdict is not the expected one.

The tree is only read. The first build takes minutes; later ones are cached. Patch sets
share the run of a scenario that reaches no code in which they differ.

A scenario without verdicts must pass with all patches. If it fails without patches, it
may also fail with only some of them.

A scenario's verdicts name patch sets: all, none, only-X and without-X, where X is a
patch's file name without its number and extension. In a checkout that a pack knows,
gate needs only --patches: it runs the pack's scenarios, and one of those may fail if it
fails without patches too; the gate then names its bug and the upstream fix. Your own
scenarios get no such excuse. --scenarios replaces the pack's scenarios, unless you add
--pack. See docs/guides/patches.md.

Exit codes: 0 the gate passes, 1 it fails, 2 bad input (also a patch that does not apply
or a tree that does not compile), 3 a run hung or was nondeterministic.`

func gateCommand(a *cli.App) *cobra.Command {
	var s scenariofiles.Selection
	var g replay.Gate
	var format, output string
	r := newRunner(a)
	c := &cobra.Command{
		Use:   "gate --tree DIR --binding FILE --scenarios PATH",
		Short: "run scenarios on a patched source tree and print which patch fixes which",
		Long:  gateHelp,
		Example: `  vmreplay gate --patches '../patches/*.diff' --values ../values.yaml --pack --scenarios ../scenarios
  vmreplay gate --tree ~/portmover --package ./migration --binding binding_test.go \
    --patches 'patches/*.diff' --scenarios scenarios --allow-inert name-the-phase
  vmreplay gate --trees trees.yaml --real all --tree ours --scenarios scenarios/together`,
		Args: func(c *cobra.Command, args []string) error {
			if len(args) > 0 && c.Flags().Changed("patches") {
				return fmt.Errorf("expected only flags, found %q: put the glob of --patches in quotes, so that the shell does not expand it", args[0])
			}
			return cobra.NoArgs(c, args)
		},
		RunE: func(c *cobra.Command, _ []string) error {
			write, err := gateWriter(a, format, output)
			if err != nil {
				return err
			}
			err = gatePatches(a, c, &s, r, &g, write)
			endsEarly := err != nil && a.Published == nil
			if endsEarly && output != "" { // the green report of an earlier job must not stay
				_ = write(replay.RejectedGate(cli.WholeCommand, err)) // the command fails in any case
			}
			return err
		},
	}
	a.TreeFlags(c, &s)
	cli.ValuesFlag(c, &s.Trees)
	a.SourceFlags(c.Flags(), &s.CodeSource)
	c.Flags().StringArrayVar(&g.Named, "scenarios", nil, "a scenario file or a folder of scenarios; may be repeated")
	c.Flags().BoolVar(&s.WithPack, "pack", false, "run all scenarios of the checkout's pack in addition to your own")
	c.Flags().BoolVar(&g.NoReuse, "no-reuse", false, "run each scenario with every patch set, even if it reaches no changed line")
	c.Flags().StringSliceVar(&g.Sets, "variants", checkout.Kinds(), "the patch sets to run")
	c.Flags().StringSliceVar(&g.AllowInert, "allow-inert", nil, "patches that need not change any verdict, such as refactorings")
	c.Flags().StringVar(&format, "format", "table", "table, json, junit or markdown")
	c.Flags().StringVar(&output, "out", "", "write the report to this file instead of standard output")
	a.ReportFlag(c)
	a.VerbosityFlags(c.Flags(), cli.QuietRuns, cli.VerboseRuns)
	c.Flags().Uint64Var(&r.Seed, "seed", 1, cli.SeedUsage)
	c.Flags().IntVar(&r.Jobs, "jobs", 1, cli.ParallelRunUsage)
	cmdline.CompleteWords(c, "format", "table", "json", "junit", "markdown")
	cmdline.CompleteWords(c, "variants", checkout.Kinds()...)
	return c
}

// gateWriter checks --format and --out, and returns the function that writes the result.
func gateWriter(a *cli.App, format, output string) (func(*replay.GateResult) error, error) {
	write, err := cli.Writer(format, cli.Formats[*replay.GateResult]{
		"table":    func(w io.Writer, r *replay.GateResult) error { return judgePatches(a, w, r.Ownership) },
		"json":     func(w io.Writer, r *replay.GateResult) error { return r.Ownership.JSON(w) },
		"junit":    func(w io.Writer, r *replay.GateResult) error { return r.JUnit(w) },
		"markdown": func(w io.Writer, r *replay.GateResult) error { return r.Ownership.Markdown(w) },
	})
	if err != nil {
		return nil, err
	}
	if output != "" {
		if err := wholefile.Check(output); err != nil {
			return nil, fmt.Errorf("--out: %w", err)
		}
	}
	return func(r *replay.GateResult) error {
		return emitScenarios(a, output, func(w io.Writer) error { return write(w, r) })
	}, nil
}

func gatePatches(a *cli.App, c *cobra.Command, s *scenariofiles.Selection, r *replay.PlanRunner, g *replay.Gate, write func(*replay.GateResult) error) error {
	if c.Flags().Changed("patches") && s.Trees.Patches == "" { // as with a variable that the CI job does not set
		return errors.New("--patches: expected the patches to check, found an empty value: pass a glob such as 'patches/*.diff', or leave out the flag")
	}
	chosen, err := scenariosOf(a, c, s, g.Named, runWithFindings)
	if err != nil {
		return err
	}
	defer chosen.Close()
	if chosen.Unrated != "" && s.Trees.Patches == "" { // every failure would count as one of the unpatched tree
		return errors.New("--patches: expected the patches to check, found none; vmreplay run runs the pack's scenarios on the checkout as it is")
	}
	g.CodeSource = s.CodeSource
	g.Scenarios = chosen.Paths
	g.Unrated = chosen.Unrated
	if err := cli.Positive("--jobs", r.Jobs); err != nil {
		return err
	}
	if len(g.Scenarios) == 0 {
		return errors.New("--scenarios: expected the scenarios of the tree, found none: the built-in ones are for the built-in controllers")
	}
	if err := a.PrepareReports(&r.Reports); err != nil {
		return err
	}
	result, err := r.Gate(g)
	if err != nil {
		return err
	}
	for _, text := range result.Omissions {
		fmt.Fprintln(a.Err, "warning:", render.OnOneLine(text))
	}
	if result.Reused > 0 && !a.Quiet {
		fmt.Fprintf(a.Err, "reused %d of %d runs from another patch set, because they reach no code in which the sets differ\n", result.Reused, len(result.Ownership.Results))
	}
	return a.Conclude(&r.Reports, result.Runs, result.Record, func() error { return write(result) })
}

// judgePatches writes the matrix and what each patch fixes. With --verbose it also explains the
// failing runs.
func judgePatches(a *cli.App, w io.Writer, owned *checkout.Ownership) error {
	o := a.TableOptions(a.Verbose)
	if err := owned.Table(w, o); err != nil || !a.Verbose {
		return err
	}
	return report.Explain(w, owned.Results, o)
}

// emitScenarios writes a report to file, or to standard output if file is "".
func emitScenarios(a *cli.App, file string, write func(io.Writer) error) error {
	if file == "" {
		return write(a.Out)
	}
	var b bytes.Buffer
	if err := write(&b); err != nil {
		return err
	}
	if err := wholefile.Replace(file, b.Bytes()); err != nil {
		return fmt.Errorf("--out: %w", err)
	}
	return nil
}
