package main

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/report"
	"github.com/vmreplay/vmreplay/sim/report/timeline"
)

func (a *app) showCommand() *cobra.Command {
	var s selection
	var brief, points, code bool
	var tree treeFlags
	c := &cobra.Command{
		Use:   "show PATH",
		Short: "print the timeline of one run",
		Long: `show replays one scenario under one variant and prints what happened: virtual
time, who, what, which object, what each cache saw and how long after the server
had it, what each write changed, what went through the queues, what was logged;
and below it the verdict.`,
		Example: `  vmreplay show scenarios/ovn/target-pod-not-created.yaml --variant none`,
		Args:    cobra.ExactArgs(1),
		RunE: func(_ *cobra.Command, paths []string) error {
			o := timeline.Options{Notes: !brief && !points, Fields: !brief, Points: points, Code: code}
			chosen, err := s.choose(&tree, paths)
			if err != nil {
				return err
			}
			defer chosen.close()
			if len(chosen.cells) != 1 {
				return fmt.Errorf("%s: show takes one scenario and one variant, found %d runs: name a file", paths[0], len(chosen.cells))
			}
			return a.show(chosen.cells[0], &s, o)
		},
	}
	c.Flags().StringVar(&s.variant, "variant", "", "the variant of the controller, if it has several, or the set of patches of a tree (default: all patches)")
	tree.flags(c.Flags())
	s.kindFlags(c.Flags())
	c.Flags().Uint64Var(&s.seed, "seed", 1, "decides all that is random in a run")
	c.Flags().BoolVar(&brief, "brief", false, "one line a step: no queues, logs and fields")
	c.Flags().BoolVar(&code, "code", false, "say where in the controller's code each request comes from")
	c.Flags().BoolVar(&points, "points", false, "print the names of the decisions, for a scenario's schedule")
	a.volume(c.Flags(), "print the timeline and not the verdict below it", "")
	s.complete(c)
	return c
}

func (a *app) show(c cell, s *selection, o timeline.Options) error {
	o.Width = a.tableOptions(false).Width
	run := c.options(s.seed)
	run.Exchanges = o.Code
	r := sim.Judge(a.t, c.story, c.variant, run)
	if err := timeline.Print(a.out, r.Trace, o); err != nil {
		return err
	}
	result := toReport(r)
	result.Replay += c.flags
	result.Cast = c.cast
	return a.finish([]report.Result{result}, a.verdictBelow)
}

// verdictBelow writes what stands below a timeline.
func (a *app) verdictBelow(w io.Writer, rs []report.Result) error {
	if a.quiet {
		return nil
	}
	if _, err := fmt.Fprintln(w); err != nil {
		return err
	}
	return report.Table(w, rs, a.tableOptions(true))
}
