package main

import (
	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cli"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/command/fake"
)

const fakeHelp = `fake runs the operator's samples as try does, and finds the calls to its application that
nothing answers. It writes a fake for each function that makes such calls, into the file
vmreplay_fakes.go of the function's package. The fakes compile, and return healthy values as
far as the types tell. Every command then calls them in place of those functions.

fake only adds to an existing file. Arguments after "--" are passed to the operator.
See docs/guides/fakes.md#faking-functions.`

func fakeCommand(a *cli.App) *cobra.Command {
	o := tryOptions(a)
	var functions []string
	c := &cobra.Command{
		Use:   "fake [DIR] [-- ARGS]",
		Short: "write fakes for the functions that talk to the operator's application",
		Long:  fakeHelp,
		Example: `  vmreplay fake
  vmreplay fake ~/widget-operator --function db.Client.Status,db.Client.Promote`,
	}
	takesOperator(c, o, &o.Dir, func() error {
		a.LogTo(a.Out, o)
		ctx, stop := a.UntilSignal()
		defer stop()
		return fake.Run(ctx, o, functions)
	})
	c.Flags().StringSliceVar(&functions, "function", nil, "fake this function or method, without running the operator; separate several with commas")
	return c
}
