package main

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/report"
	"github.com/vmreplay/vmreplay/sim/report/page"
)

func (a *app) runCommand() *cobra.Command {
	var s selection
	var repeat, jobs int
	var format string
	tree := treeFlags{warnings: a.err}
	var o outputs
	c := &cobra.Command{
		Use:   "run [PATH...]",
		Short: "replay scenarios and compare the verdicts with those written down",
		Long: `run replays each scenario under each variant of its controller and compares what
holds with what the scenario says. It prints what is not as the scenarios say, and
which variant passes what; with --verbose a line for each run, and why it failed.

A run that fails is made a second time; if the two differ, it is reported as
nondeterministic.`,
		Example: `  vmreplay run
  vmreplay run scenarios/ovn/target-pod-not-created.yaml --variant none --verbose
  vmreplay run --label tour
  vmreplay run --variant both --repeat 200 --format json`,
		RunE: func(_ *cobra.Command, paths []string) error {
			write, err := writer(format, formats[[]report.Result]{"table": a.table, "json": report.JSON, "junit": report.JUnit})
			if err != nil {
				return err
			}
			if err := errors.Join(positive("--repeat", repeat), positive("--jobs", jobs)); err != nil {
				return err
			}
			return a.replay(&s, &tree, paths, repeat, jobs, write, &o)
		},
	}
	s.flags(c.Flags())
	tree.flags(c.Flags())
	c.Flags().IntVar(&repeat, "repeat", 1, "make each run this often; all must have the same hash")
	c.Flags().IntVar(&jobs, "jobs", runtime.NumCPU(), "how many runs go on side by side; the results are the same")
	c.Flags().StringVar(&format, "format", "table", "table, json or junit")
	o.flags(c)
	a.volume(c.Flags(), quietRuns, verboseRuns)
	s.complete(c)
	completeWords(c, "format", "table", "json", "junit")
	return c
}

// replay makes the runs that are chosen, and reports them.
func (a *app) replay(s *selection, tree *treeFlags, paths []string, repeat, jobs int, write reportWriter, o *outputs) error {
	chosen, err := s.choose(tree, paths)
	if err != nil {
		return err
	}
	defer chosen.close()
	if err := o.prepare(); err != nil {
		return err
	}
	return a.conclude(a.play(chosen.cells, s.seed, repeat, jobs, o), write, o)
}

// play makes the runs; the results are in the order of the cells, however many
// runs go on side by side.
func (a *app) play(cells []cell, seed uint64, repeat, jobs int, o *outputs) []page.Run {
	out := make([]page.Run, len(cells))
	bar := a.progress(len(cells))
	defer bar.end()
	var next atomic.Int64
	var workers sync.WaitGroup
	jobs = min(jobs, len(cells))
	sideBySide(jobs)
	growHeap(packHeapGrowth)
	for range jobs {
		workers.Go(func() {
			for i := next.Add(1) - 1; i < int64(len(cells)); i = next.Add(1) - 1 {
				out[i] = o.toRun(a.judge(cells[i], o.options(cells[i].options(seed)), repeat))
				out[i].Result.Replay += cells[i].flags
				out[i].Result.Cast = cells[i].cast
				bar.add()
			}
		})
	}
	workers.Wait()
	return out
}

func (a *app) judge(c cell, o sim.Options, repeat int) *sim.Result {
	r := sim.Judge(a.t, c.story, c.variant, o)
	for i := 1; i < repeat && r.Status == sim.Judged; i++ {
		r = sim.Confirm(r, sim.Run(a.t, c.story, c.variant, o))
	}
	return r
}

// conclude writes the reports, prints the results and chooses the exit code.
func (a *app) conclude(runs []page.Run, write reportWriter, o *outputs) error {
	return a.beside(o, runs, func() error { return a.finish(page.Results(runs), write) })
}

// beside writes the reports, and then has a command print what it found. That is an
// exit code, or why it could not be printed.
func (a *app) beside(o *outputs, runs []page.Run, say func() error) error {
	// The files first: whoever reads what is printed may have seen enough (head -1).
	told, unwritten := a.write(o, runs)
	code := say()
	if _, isCode := errors.AsType[exit](code); code != nil && !isCode {
		return errors.Join(code, unwritten)
	}
	told()
	if unwritten != nil {
		return unwritten
	}
	return code
}

// finish writes the results and chooses the exit code.
func (a *app) finish(rs []report.Result, write reportWriter) error {
	if err := write(a.out, rs); err != nil {
		return err
	}
	return verdictOf(rs, !slices.ContainsFunc(rs, func(r report.Result) bool { return !r.AsExpected() }))
}

// verdictOf is the exit code of results that are as they should be, or not.
func verdictOf(rs []report.Result, ok bool) error {
	switch {
	case slices.ContainsFunc(rs, func(r report.Result) bool {
		return r.Status == report.Hung || r.Status == report.Nondeterministic
	}):
		return exit(exitNoVerdict)
	case !ok:
		return exit(exitUnexpected)
	}
	return nil
}

type reportWriter func(io.Writer, []report.Result) error

// formats are the ways in which a T can be written, by name.
type formats[T any] map[string]func(io.Writer, T) error

// writer finds the format that --format names.
func writer[T any](name string, known formats[T]) (func(io.Writer, T) error, error) {
	if w, ok := known[name]; ok {
		return w, nil
	}
	return nil, unknown("--format", "format", name, slices.Sorted(maps.Keys(known)))
}

// positive checks a flag that is a count.
func positive(flag string, n int) error {
	if n < 1 {
		return fmt.Errorf("%s: expected a number from 1 on, found %d", flag, n)
	}
	return nil
}
