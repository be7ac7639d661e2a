package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"

	"github.com/spf13/pflag"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/story"
	"github.com/vmreplay/vmreplay/sim/tree"
)

// treeFlags say which source tree a command runs, and how.
type treeFlags struct {
	dir, pkg, binding, patches, modFile string
	trees                               string
	buildFlags, as, real                []string
	isolate, plainGo                    bool
	told                                bool      // another process of this command has warned
	warnings                            io.Writer // nil for standard error
	set                                 *pflag.FlagSet
}

// projectFlags are those that count for all trees.
func (f *treeFlags) projectFlags(set *pflag.FlagSet) {
	f.set = set
	f.treesFlag(set)
	set.BoolVar(&f.isolate, "isolate", false, "make each run in a process of its own")
	set.BoolVar(&f.plainGo, "plain-go", false, "build with the Go that is installed, as it is: runs may then differ from time to time")
}

func (f *treeFlags) treesFlag(set *pflag.FlagSet) {
	set.StringVar(&f.trees, "trees", "", "a file like vmreplay.yaml that names source trees, for --real and for scenarios with several; its kinds and settings count, its scenarios do not")
}

// flags are those of a command that is about one tree.
func (f *treeFlags) flags(set *pflag.FlagSet) {
	f.projectFlags(set)
	f.realFlag(set)
	set.StringVar(&f.dir, "tree", "", "run the controller in this source tree, which is only read, or in the one that vmreplay.yaml calls so")
	set.StringVar(&f.pkg, "package", "", "the controller's package, a folder of the tree (default: the tree's own)")
	set.StringVar(&f.binding, "binding", "", "the test file that builds the controller (see: vmreplay bind)")
	set.StringVar(&f.patches, "patches", "", "a pattern of patch files, applied in the order of their names: 'DIR/*.diff'")
	set.StringVar(&f.modFile, "modfile", "", "a file of the tree to use in place of its go.mod")
	set.StringArrayVar(&f.buildFlags, "build-flag", nil, "a flag for go test -c, such as -tags=integration; may be repeated")
	set.StringArrayVar(&f.as, "as", nil, "SET=VARIANT: judge scenarios of a built-in controller, too: the tree with this set of patches does what that variant does; may be repeated")
}

// line is the flags for the command that repeats a run.
func (f *treeFlags) line() string { return shellLine(f.args()) }

// args are the flags, for a command that plays the same.
func (f *treeFlags) args() []string {
	var args []string
	add := func(flag string, values ...string) {
		for _, v := range values {
			if v != "" {
				args = append(args, "--"+flag, v)
			}
		}
	}
	add("tree", f.dir)
	add("trees", f.trees)
	add("real", f.real...)
	add("package", f.pkg)
	add("binding", f.binding)
	add("patches", f.patches)
	add("modfile", f.modFile)
	add("build-flag", f.buildFlags...)
	add("as", f.as...)
	if f.plainGo {
		args = append(args, "--plain-go")
	}
	if f.isolate {
		args = append(args, "--isolate")
	}
	return args
}

// progress is who wants to know what takes long.
func (f *treeFlags) progress() io.Writer {
	if f.set != nil {
		if quiet, err := f.set.GetBool("quiet"); err == nil && quiet {
			return nil
		}
	}
	if f.told {
		return nil
	}
	return os.Stderr
}

func (f *treeFlags) warn(format string, args ...any) {
	if !f.told {
		fmt.Fprintf(cmp.Or[io.Writer](f.warnings, os.Stderr), "warning: "+format+"\n", args...)
	}
}

// open checks the tree that scenarios are about, its binding and patches, and those of the
// trees that play along.
func (f *treeFlags) open(kinds []string, stories []*sim.Story) (*tree.Subject, error) {
	if err := cmp.Or(f.isTree(), f.about(stories)); err != nil {
		return nil, err
	}
	t, err := f.config()
	if err != nil {
		return nil, err
	}
	t.Kinds = kinds
	subject, err := tree.Open(t.Config)
	if err != nil {
		return nil, err
	}
	if err := f.join(subject, stories); err != nil {
		subject.Close()
		return nil, err
	}
	return subject, nil
}

// cells are the runs of the scenarios under sets of patches: built, and ready.
func (f *treeFlags) cells(subject *tree.Subject, sets []tree.Set, stories []*sim.Story) ([]cell, error) {
	t, err := f.config()
	if err != nil {
		return nil, err
	}
	as, err := tree.ParseAs(subject.Patches, t.As)
	if err != nil {
		return nil, err
	}
	var cells []cell
	var errs []error
	stands := slices.ContainsFunc(sets, func(s tree.Set) bool { return as[s.Name] != "" }) // for a built-in controller
	for _, story := range stories {
		if story.Type() == sim.TypeTree || stands && (len(story.Replicas()) == 0 || subject.Elects()) {
			errs = append(errs, subject.Serves(story.Scenario))
		}
	}
	if err := errors.Join(errs...); err != nil {
		return nil, err
	}
	if err := subject.Build(sets); err != nil {
		return nil, err
	}
	if err := subject.BuildOthers(); err != nil {
		return nil, err
	}
	unplayed := map[string]int{} // scenarios, by set
	for _, story := range stories {
		if len(story.Replicas()) > 0 && story.Type() != sim.TypeTree && !subject.Elects() {
			f.warn("%s is not played: its controllers elect a leader, and the binding has neither election.Of(program) nor env.Lease()", story.Pos.File)
			continue
		}
		told, expected, err := retell(story, subject, sets, as)
		for _, set := range sets {
			if err == nil && !slices.ContainsFunc(expected, func(s tree.Set) bool { return s.Name == set.Name }) {
				unplayed[set.Name]++
			}
		}
		if err == nil && len(expected) > 0 {
			err = subject.Serves(story.Scenario)
		}
		if err != nil {
			errs = append(errs, err)
			continue
		}
		for _, set := range expected {
			cells = append(cells, cell{told, set.Name, subject.Runner(set.Name, told.Controllers...), subject.Alone(set.Name, told.Controllers...), f.line(), subject.Definition, subject.Declared, ""})
		}
	}
	if err := errors.Join(errs...); err != nil {
		return nil, err
	}
	for _, set := range slices.Sorted(maps.Keys(unplayed)) {
		f.warn("%d scenarios of built-in controllers are not played with the patch set %s: --as %s=VARIANT says what it does", unplayed[set], set, set)
	}
	if len(cells) == 0 {
		return nil, fmt.Errorf("none of the scenarios is of a controller of type %q, or of a variant that --as names", sim.TypeTree)
	}
	return cells, nil
}

// retell puts the tree into the controllers' place, and returns the sets that the
// story then has verdicts for.
func retell(told *sim.Story, subject *tree.Subject, sets []tree.Set, as map[string]string) (*sim.Story, []tree.Set, error) {
	var sc *story.Scenario
	var err error
	switch {
	case told.Type() == sim.TypeTree:
		sc, err = tree.Expect(told.Scenario, subject.Patches, sets)
	case len(as) > 0 && told.Type() != "":
		sc, sets, err = tree.As(told.Scenario, as, sets, told.Variants())
	default:
		return told, nil, nil
	}
	if err != nil {
		return nil, nil, err
	}
	told, err = told.Simulator().Compile(sc)
	return told, sets, err
}
