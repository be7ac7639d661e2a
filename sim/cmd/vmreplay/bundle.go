package main

import (
	"os"

	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cli"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/command"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/command/saved"
)

const bundleHelp = `bundle builds the operator and writes it to one file, with its companions, its last release
and the files that git tracks or the build reads. "vmreplay try FILE" searches that
file on a machine that has the same version of vmreplay, and neither Go, git nor a checkout.
A later version needs Go, to build the programs again from the sources in the file.

Outside git, a bundle has the code, charts and manifests, but no manifest of a Secret.
A bundle leaves out vendor and files over 16 MB. It does not support patches, debug or --write.

GOOS and GOARCH select the platform. CGO_ENABLED is 0 unless it is set, so that the programs
run in an image without a C library. See docs/guides/ci.md#sharding.`

func bundleCommand(a *cli.App) *cobra.Command {
	o := tryOptions(a)
	var file string
	c := &cobra.Command{
		Use:   "bundle [DIR] [-- ARGS]",
		Short: "pack a built operator, for machines without Go",
		Long:  bundleHelp,
		Example: `  vmreplay bundle
  GOOS=linux GOARCH=arm64 vmreplay bundle ~/widget-operator --out widgets.bundle`,
	}
	takesOperator(c, o, &o.Dir, func() error {
		if _, err := saved.OperatorFolder.Resolve(o.Dir); err != nil {
			return err
		}
		if os.Getenv("CGO_ENABLED") == "" {
			if err := os.Setenv("CGO_ENABLED", "0"); err != nil {
				return err
			}
		}
		a.LogTo(a.Out, o)
		ctx, stop := a.UntilSignal()
		defer stop()
		return command.Bundle(ctx, o, file)
	})
	c.Flags().StringVar(&file, "out", "operator.bundle", "the `file` to write")
	upgradeFromFlag(c, o)
	return c
}
