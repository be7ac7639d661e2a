package main

import (
	"bytes"
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim/report"
	"github.com/vmreplay/vmreplay/sim/report/page"
	"github.com/vmreplay/vmreplay/sim/report/wholefile"
	"github.com/vmreplay/vmreplay/sim/tree"
)

// gateFlags are the flags of the command gate.
type gateFlags struct {
	tree           treeFlags
	scenarios      []string
	variants       []string
	inert          []string
	format, output string
	seed           uint64
	jobs           int
	reports        outputs
	customKinds
}

func (a *app) gateCommand() *cobra.Command {
	var f gateFlags
	c := &cobra.Command{
		Use:   "gate --tree DIR --binding FILE --scenarios PATH",
		Short: "run the scenarios on your own source tree and print which patch owns which case",
		Long: `gate checks a series of patches over a controller's source tree, runs the
scenarios with all of the patches, with none, with each alone and with each left
out, and prints which patch owns which case. It fails if a patch changes no
verdict, if a control turns red, or if a verdict differs from the one written
down.

The tree is only read. Its test binaries are built with go test -c -overlay, with
the tree's own go.mod, flags and vendor folder, and kept in the user's cache until
an input changes.

They are built with a changed copy of the tree's Go (1.25 to 1.27), so that runs of
one seed are equal, whatever the code leaves to chance: maps, select, goroutines,
random numbers, the time. The first build of a tree therefore compiles everything
anew. With another Go, or --plain-go, a lock that is held over a request stops the
run, and runs may differ; the report says so.

Before anything is built: the patches apply in one git apply in the order of their
names, each passes git apply --check --whitespace=error, and one whose message has
the trailer "Upstream-Commit: ID" is, byte for byte, the diff in the file beside it
with the ending .upstream.

A scenario for a tree has controllers of type tree. Its verdicts name sets of
patches: all, none, only-X, without-X, where X is a patch's file name without
number and ending. "red: {without-X: [check]}" holds for every set without X. With
--as SET=VARIANT, the scenarios of a built-in controller are run on the tree, too,
and judged as that variant is. With --real other trees play beside it, in the place of
models and stand-ins; --tree names the one whose patches are varied, if several have some.

Exit codes: 0 the gate is open, 1 it is closed, 2 bad input, a patch that does not
apply, or a tree that does not compile, 3 a run is nondeterministic or hung.`,
		Example: `  vmreplay gate --tree ~/portmover --package ./migration --binding binding_test.go \
    --patches 'patches/*.diff' --scenarios scenarios --allow-inert name-the-phase
  vmreplay gate --trees trees.yaml --real all --tree ours --scenarios scenarios/together`,
		Args: cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error { return a.gate(&f) },
	}
	f.tree.flags(c.Flags())
	f.kindFlags(c.Flags())
	c.Flags().StringArrayVar(&f.scenarios, "scenarios", nil, "a scenario file or a folder with such files; may be repeated")
	c.Flags().StringSliceVar(&f.variants, "variants", tree.Kinds(), "which sets of patches to run")
	c.Flags().StringSliceVar(&f.inert, "allow-inert", nil, "patches that may change no verdict, such as pure refactorings")
	c.Flags().StringVar(&f.format, "format", "table", "table, json, junit or markdown")
	c.Flags().StringVar(&f.output, "out", "", "write the report to this file, and not to standard output")
	f.reports.flags(c)
	a.volume(c.Flags(), quietRuns, verboseRuns)
	c.Flags().Uint64Var(&f.seed, "seed", 1, "decides all that is random in a run")
	c.Flags().IntVar(&f.jobs, "jobs", 1, "how many runs go on side by side; the results are the same")
	completeWords(c, "format", "table", "json", "junit", "markdown")
	completeWords(c, "variants", tree.Kinds()...)
	return c
}

func (a *app) gate(f *gateFlags) error {
	write, err := a.gateWriter(f.format)
	if err != nil {
		return err
	}
	if err := positive("--jobs", f.jobs); err != nil {
		return err
	}
	if len(f.scenarios) == 0 {
		p, err := ofProject()
		if err != nil {
			return err
		}
		f.scenarios = p.Scenarios
	}
	if len(f.scenarios) == 0 {
		return fmt.Errorf("--scenarios: expected the scenarios of the tree, found none: the built-in ones are those of the built-in controllers")
	}
	if err := f.prepare(); err != nil {
		return err
	}
	chosen := &choice{}
	defer chosen.close()
	sets, err := f.choose(chosen)
	if err != nil {
		return err
	}
	runs := a.play(chosen.cells, f.seed, 1, f.jobs, &f.reports)
	for i, set := range sets {
		runs[i].Variant = set
	}
	ownership, err := chosen.subject.Judge(page.Results(runs), controls(chosen.cells), f.inert)
	if err != nil {
		return err
	}
	for _, r := range ownership.Inert() {
		runs = append(runs, page.Run{Result: r})
	}
	return a.beside(&f.reports, runs, func() error {
		if err := a.emit(f.output, func(w io.Writer) error { return write(w, ownership) }); err != nil {
			return err
		}
		return verdictOf(ownership.Results, ownership.OK())
	})
}

// choose fills in the runs of a gate. sets are theirs, where the runs have the variants of models.
func (f *gateFlags) choose(c *choice) (sets []string, _ error) {
	if len(f.tree.real) > 0 {
		return f.chooseReal(c)
	}
	f.source = f.tree
	stories, err := f.load(f.scenarios)
	if err != nil {
		return nil, err
	}
	if c.subject, err = f.tree.open(f.variants, stories); err != nil {
		return nil, err
	}
	c.cells, err = f.tree.cells(c.subject, c.subject.Sets, stories)
	return nil, err
}

// chooseReal takes the runs of a cast in which the patches of one tree are varied.
func (f *gateFlags) chooseReal(c *choice) (sets []string, _ error) {
	trees := f.tree
	trees.dir = ""
	f.source = trees
	all, err := (&selection{variant: all, customKinds: f.customKinds}).parts(&trees, f.scenarios)
	if err != nil {
		return nil, err
	}
	c.cast = all.cast
	varied, err := c.cast.Patched(f.tree.dir)
	if err != nil {
		return nil, err
	}
	c.subject = varied.Subject
	for _, one := range all.cells {
		set, err := varied.SetOf(one.story.Type(), one.variant, f.variants)
		if err != nil {
			return nil, err
		}
		if set != "" {
			c.cells, sets = append(c.cells, one), append(sets, set)
		}
	}
	if left := len(all.cells) - len(c.cells); left > 0 {
		f.tree.warn("%d of the runs: left out, as they are of no set of the patches of %s that is asked for", left, varied.Name)
	}
	if len(c.cells) == 0 {
		return nil, fmt.Errorf("expected a scenario with the variants that the tree %s stands for, found none", varied.Name)
	}
	return sets, c.build()
}

// prepare finds, before anything is built, what would keep the reports from being
// written.
func (f *gateFlags) prepare() error {
	if f.output != "" {
		if err := wholefile.Check(f.output); err != nil {
			return fmt.Errorf("--out: %w", err)
		}
	}
	return f.reports.prepare()
}

// controls are the names of the scenarios that are controls.
func controls(cells []cell) []string {
	var names []string
	for _, c := range cells {
		if c.story.Metadata.Control {
			names = append(names, c.story.Metadata.Name)
		}
	}
	return slices.Compact(names)
}

// ownership writes the matrix, what each patch owns and what is wrong; and why
// the runs failed, if that is asked for.
func (a *app) ownership(w io.Writer, owned *tree.Ownership) error {
	o := a.tableOptions(a.verbose)
	if err := owned.Table(w, o); err != nil || !a.verbose {
		return err
	}
	return report.Explain(w, owned.Results, o)
}

func (a *app) gateWriter(format string) (func(io.Writer, *tree.Ownership) error, error) {
	return writer(format, formats[*tree.Ownership]{
		"table":    a.ownership,
		"json":     func(w io.Writer, o *tree.Ownership) error { return o.JSON(w) },
		"junit":    func(w io.Writer, o *tree.Ownership) error { return o.JUnit(w) },
		"markdown": func(w io.Writer, o *tree.Ownership) error { return o.Markdown(w) },
	})
}

// emit writes a report to a file, or to standard output if there is none.
func (a *app) emit(file string, write func(io.Writer) error) error {
	if file == "" {
		return write(a.out)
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
