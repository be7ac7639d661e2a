package main

import (
	"runtime"
	"slices"

	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/report"
	"github.com/vmreplay/vmreplay/sim/report/page"
)

func (a *app) compareCommand() *cobra.Command {
	var s selection
	tree := treeFlags{warnings: a.err}
	c := &cobra.Command{
		Use:   "compare [PATH...]",
		Short: "play scenarios on the models and on the real programs, and say where they part",
		Long: `compare plays each scenario twice: as it is written, and with real programs in the
place of its models and stand-ins. It prints both verdicts, and each check that holds
in only one of the two runs. Runs are alike if the same checks fail in both.

A tree of vmreplay.yaml says what it plays: a type of controller, with the variants
that its sets of patches stand for, or a stand-in.

  trees:
    - {name: ours, dir: ../ours, binding: binding_test.go, patches: 'patches/*.diff',
       plays: TYPE, as: [none=VARIANT, all=VARIANT]}
    - {name: theirs, dir: ../theirs, package: ./cmd, main: {},
       plays: STAND-IN, objects: [installed.yaml]}

Two releases can play one type, each as its variant. Real code takes no virtual time:
in the place of a stand-in, it hears of everything as much later as that one takes to
think, such as scheduler.latency. run, matrix, show, explore, gate and watch play the
real side alone, with --real.

Exit codes: 0 all runs end alike, 1 some do not, 2 bad input, 3 a run is
nondeterministic or hung.`,
		Example: `  vmreplay compare scenarios/together --trees fixtures/together/vmreplay.yaml
  vmreplay compare --trees fixtures/together/vmreplay.yaml --real kubevirt --quiet`,
		RunE: func(_ *cobra.Command, paths []string) error { return a.compare(&s, &tree, paths) },
	}
	s.flags(c.Flags())
	tree.projectFlags(c.Flags())
	tree.realFlag(c.Flags(), all)
	a.volume(c.Flags(), "print only the runs that part", "")
	s.complete(c)
	return c
}

func (a *app) compare(s *selection, tree *treeFlags, paths []string) error {
	s.source = *tree
	chosen, err := s.chooseReal(tree, paths)
	if err != nil {
		return err
	}
	defer chosen.close()
	written, err := s.load(paths)
	if err != nil {
		return err
	}
	var cells []cell
	for _, c := range chosen.cells {
		i := slices.IndexFunc(written, func(story *sim.Story) bool { return story.Pos == c.story.Pos })
		c.cast = "" // the table has it
		cells = append(cells, cell{story: written[i], variant: c.variant, flags: s.line()}, c)
	}
	results := page.Results(a.play(cells, s.seed, 1, runtime.NumCPU(), &outputs{}))
	pairs := make([]report.Pair, len(chosen.cells))
	for i := range pairs {
		pairs[i].Model, pairs[i].Real = results[2*i], results[2*i+1]
		for _, actor := range chosen.cells[i].actors(chosen.cast) {
			pairs[i].Trees = append(pairs[i].Trees, actor.Name)
		}
	}
	if err := report.Compare(a.out, pairs, a.tableOptions(false)); err != nil {
		return err
	}
	return verdictOf(results, !slices.ContainsFunc(pairs, report.Pair.Parts))
}
