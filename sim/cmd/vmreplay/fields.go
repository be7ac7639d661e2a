package main

import (
	"fmt"
	"io"
	"runtime"
	"time"

	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cli"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cmdline"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/command"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/history/campaign"
	"github.com/vmreplay/vmreplay/sim/internal/history/generate"
)

const fieldsHelp = `fields runs the operator's samples as try does, and gives each field another value. It prints
where that value goes, whether an edit is applied, whether it restarts pods, and whether
taking it back restores the earlier state. Arguments after "--" are passed to the operator.
See docs/reference/formats.md#the-map-of-fields.`

var fieldFormats = cli.Formats[*generate.FieldMap]{
	"table": generate.WriteFieldTable, "markdown": generate.WriteFieldMarkdown, "html": generate.WriteFieldHTML,
	"json": func(w io.Writer, m *generate.FieldMap) error { return report.WriteJSON(w, m) },
}

func fieldsCommand(a *cli.App) *cobra.Command {
	o := tryOptions(a)
	var format string
	c := &cobra.Command{
		Use:   "fields [DIR] [-- ARGS]",
		Short: "print what each field of the operator's kinds does",
		Long:  fieldsHelp,
		Example: `  vmreplay fields
  vmreplay fields ~/widget-operator --kind Widget --format markdown`,
	}
	takesOperator(c, o, &o.Dir, func() error {
		write, err := cli.Writer(format, fieldFormats)
		if err != nil {
			return err
		}
		if o.Search.For < 0 {
			return fmt.Errorf("--for: expected a duration of at least 0, found %s", o.Search.For)
		}
		if err := cli.Positive("--jobs", o.Search.Jobs); err != nil {
			return err
		}
		o.Search.Histories, o.Search.Jobs = campaign.HistoriesByBudget, min(o.Search.Jobs, runtime.NumCPU())
		a.LogTo(a.Err, o)
		a.HideRuns(o)
		ctx, stop := a.UntilSignal()
		defer stop()
		m, err := command.Fields(ctx, o)
		if err != nil {
			return err
		}
		if err := write(a.Out, m); err != nil || ctx.Err() == nil {
			return err
		}
		return a.Stopped("interrupted")
	})
	c.Flags().DurationVar(&o.Search.For, "for", 5*time.Minute, "stop after this time, not counting the build; 0 means no limit")
	c.Flags().IntVar(&o.Search.Jobs, "jobs", runtime.NumCPU(), "the number of parallel runs, at most one per core")
	c.Flags().StringVar(&format, "format", "table", "table, markdown, html or json")
	cmdline.CompleteWords(c, "format", "table", "markdown", "html", "json")
	return c
}
