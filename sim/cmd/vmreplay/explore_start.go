package main

import (
	"errors"
	"os"
	"os/exec"
	"slices"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/packs"
	"github.com/vmreplay/vmreplay/sim/search"
	"github.com/vmreplay/vmreplay/sim/story"
	"github.com/vmreplay/vmreplay/sim/tree"
)

// A start is a scenario to search from, and its file.
type start struct {
	story  *sim.Story
	source story.Source
	tree   *search.Tree // nil for the controllers that are built in
}

var errOutAs = errors.New("--out: a scenario of a built-in controller has no verdicts for sets of patches: leave out --as or --out, or search with --real (see: vmreplay compare --help)")

// starts are the scenarios that a search starts from. done is to be called when
// it is over.
func (h *hunt) starts(paths []string) (starts []start, done func(), err error) {
	if h.dir != "" && len(h.tree.as) > 0 {
		return nil, nil, errOutAs
	}
	sources, err := packs.Simulator().Sources(paths...)
	if err != nil {
		return nil, nil, err
	}
	chosen, err := (&selection{variant: h.variant, customKinds: h.customKinds}).choose(&h.tree, paths)
	if err != nil {
		return nil, nil, err
	}
	if h.variant == all && chosen.subject == nil {
		return nil, nil, errors.New("--variant: a search is of one variant: vmreplay list --variants names them")
	}
	h.variant = chosen.cells[0].variant
	for _, c := range chosen.cells {
		var tree *search.Tree
		switch {
		case chosen.cast != nil:
			tree = h.castOf(chosen.cast, c)
		case c.runner != nil && h.dir != "" && c.story.Type() != sim.TypeTree: // the project says "as"
			chosen.close()
			return nil, nil, errOutAs
		case c.runner != nil:
			tree = h.treeOf(chosen.subject, c.story)
		}
		i := slices.IndexFunc(sources, func(s story.Source) bool { return s.Path() == c.story.Pos.File })
		starts = append(starts, start{c.story, sources[i], tree})
	}
	return starts, chosen.close, nil
}

// treeOf builds sets of patches when they are asked for: all but the one that is
// searched are needed only for a scenario that is found.
func (h *hunt) treeOf(subject *tree.Subject, of *sim.Story) *search.Tree {
	sets := map[string]tree.Set{}
	source := &search.Tree{Flags: h.tree.line(), Module: sim.SeenFrom(".", subject.Module())}
	for _, set := range subject.Sets {
		sets[set.Name] = set
		source.Sets = append(source.Sets, set.Name)
	}
	source.Runner = func(name string) (sim.Runner, error) {
		if err := subject.Build([]tree.Set{sets[name]}); err != nil {
			return nil, err
		}
		return subject.Runner(name, of.Controllers...), nil
	}
	return source
}

// castOf has real programs play the variants that they stand for, and models the others.
func (h *hunt) castOf(cast tree.Cast, c cell) *search.Tree {
	models := slices.DeleteFunc(slices.Clone(c.story.Variants()), func(variant string) bool {
		_, ok := (&cell{story: c.story, variant: variant}).suits(cast)
		return ok
	})
	return &search.Tree{
		Models: models, Flags: h.tree.line(), Module: sim.SeenFrom(".", c.actors(cast)[0].Module()), Sets: c.story.Variants(),
		Runner: func(variant string) (sim.Runner, error) {
			e, err := cast.Ensemble(c.story.Controllers, variant)
			return e.Run, err
		},
	}
}

// workerName is the command that this program runs itself by, to play schedules
// in several processes.
const workerName = "explore-worker"

func (a *app) workerCommand() *cobra.Command {
	h := hunt{tree: treeFlags{told: true}}
	c := &cobra.Command{
		Use:    workerName,
		Hidden: true,
		Args:   cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			return search.Serve(a.t, os.Stdin, a.out, func(task *search.Task) (*sim.Story, *search.Tree, error) {
				h.variant = task.Variant
				starts, _, err := h.starts([]string{task.Path})
				if err != nil {
					return nil, nil, err
				}
				return starts[0].story, starts[0].tree, nil
			})
		},
	}
	h.tree.flags(c.Flags())
	h.kindFlags(c.Flags())
	c.Flags().StringVar(&h.of, "of", "", "the folder whose project counts")
	return c
}

// workerCommand makes the command of one worker of a search, which leaves what it counts
// in the folder for that, if there is one.
func workerCommand(h *hunt) (*exec.Cmd, error) {
	cmd, err := itself(slices.Concat([]string{workerName, "--of", h.of}, h.tree.args(), h.customKinds.args())...)
	if err == nil && h.coverage != "" {
		cmd.Env = append(os.Environ(), "GOCOVERDIR="+h.coverage)
	}
	return cmd, err
}

// itself is a command of this program, in a group of its own: a signal to the terminal's
// group is for the parent, which reports what its workers have done until then.
func itself(args ...string) (*exec.Cmd, error) {
	program, err := os.Executable()
	if err != nil {
		return nil, err
	}
	cmd := exec.Command(program, args...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	return cmd, nil
}
