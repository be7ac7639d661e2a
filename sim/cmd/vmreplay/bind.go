package main

import (
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cli"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cmdline"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/command/newcmd"
	"github.com/vmreplay/vmreplay/sim/internal/build/checkout"
	"github.com/vmreplay/vmreplay/sim/internal/util/wholefile"
)

func bindCommand(a *cli.App) *cobra.Command {
	var source checkout.Tree
	var style, output string
	c := &cobra.Command{
		Use:   "bind --tree DIR --package ./PKG --style STYLE",
		Short: "write a binding to start from: the Go test file that starts your controller",
		Long: `bind prints a commented Go test file for the controller's package. It compiles as it is,
and its comments say what to fill in. Keep it anywhere, and pass it to run or gate with
--binding; the source tree is not modified.

A style that is named after a product is a complete binding for that product's controller.`,
		Example: `  vmreplay bind --tree ~/portmover --package ./migration --style client-go --out binding_test.go
  vmreplay bind --tree ~/kube-ovn --package ./pkg/controller --style kube-ovn --out binding_test.go`,
		Args: cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			if source.Dir == "" {
				return errors.New("--tree: expected the folder of a controller's source, found nothing")
			}
			source.Progress = a.BuildProgress()
			text, err := newcmd.BindingSkeleton(source, style)
			if err != nil {
				return err
			}
			if output == "" {
				_, err := a.Out.Write(text)
				return err
			}
			if err := wholefile.Create(output, text); err != nil {
				return fmt.Errorf("--out: %w", err)
			}
			return nil
		},
	}
	c.Flags().StringVar(&source.Dir, "tree", "", "the folder of the controller's source (required)")
	c.Flags().StringVar(&source.Package, "package", ".", "the folder of the controller's package in the tree")
	c.Flags().StringVar(&source.ModFile, "modfile", "", "a file of the tree to use instead of its go.mod")
	c.Flags().StringVar(&style, "style", "client-go", strings.Join(newcmd.BindingStyles(), " or "))
	c.Flags().StringVar(&output, "out", "", "write to this new file instead of standard output")
	cmdline.CompleteWords(c, "style", newcmd.BindingStyles()...)
	return c
}
