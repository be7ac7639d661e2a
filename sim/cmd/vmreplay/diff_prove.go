package main

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cli"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/command/diff"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/testcmd"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
)

// proveScenarios carries out diff --prove.
func proveScenarios(a *cli.App, c *cobra.Command, o *diffOptions) error {
	for _, name := range []string{"scenarios", "kind", "for", "budget", "histories", "rollback", "accept", "baseline", "fail-on", "fail-on-behaviour", "fail-on-difference", "min-changed-lines", "save", "suites", "out"} {
		if c.Flags().Changed(name) {
			return fmt.Errorf("--%s does not apply to --prove, which only runs the scenarios that it names: leave out one of the two", name)
		}
	}
	write, err := cli.Writer(o.format, cli.Formats[*diff.Proof]{
		"table":   func(w io.Writer, p *diff.Proof) error { return p.WriteText(w, a.Layout()) },
		"json":    func(w io.Writer, p *diff.Proof) error { return report.WriteJSON(w, p) },
		"summary": func(w io.Writer, p *diff.Proof) error { return p.WriteMarkdown(w) },
	})
	if err != nil {
		return err
	}
	if err := a.PrepareSearch(c, o.Search); err != nil {
		return err
	}
	ctx, stop := a.UntilSignal()
	defer stop()
	o.BuildProgress = a.BuildProgress()
	change, err := o.change(ctx)
	if err != nil {
		return err
	}
	change.SuiteBuild = testcmd.SuiteBuild(a, &o.Search.Selection)
	change.SuiteBuild.Stdout = change.SuiteBuild.Stderr // a program may read the proof
	proof, err := change.Prove(ctx, o.prove)
	if ctx.Err() != nil {
		return a.Interrupted("the fix is not proven")
	}
	if err != nil {
		return err
	}
	a.OnSignal(cli.Finish)
	reports := &o.Search.Reports
	reports.Files = reports.Files.WithMarkdown(proof.WriteMarkdown)
	return a.Conclude(reports, proof.Runs, proof.Record, func() error { return write(a.Out, proof) })
}
