package main

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/vmreplay/vmreplay/sim/internal/command/saved"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
)

const (
	seedUsage        = "the seed of all randomness in a run"
	oneVariantUsage  = "the controller's variant, if it has several, or a source tree's patch set (default: all patches)"
	realUsage        = "NAME=DIR: run this checkout of kubevirt, kube-ovn or deckhouse instead of its fake or model; or a tree of vmreplay.yaml that has plays, all such trees, or none; may be repeated"
	parallelRunUsage = "the number of parallel runs; it does not change the results"
)

// sourceFlags adds --crds, and makes s report the old names in the scenarios that it loads.
func (a *app) sourceFlags(f *pflag.FlagSet, s *scenario.CodeSource) {
	s.Deprecations = &a.deprecations
	crdFlag(f, s)
}

// crdFlag adds --crds.
func crdFlag(f *pflag.FlagSet, s *scenario.CodeSource) {
	f.StringArrayVar(&s.CRDs, "crds", nil, "a file or folder with CRDs to install; may be repeated (default: the source tree's; see vmreplay explain crds)")
}

// filterFlags adds the flags that select scenarios.
func (a *app) filterFlags(f *pflag.FlagSet, s *scenario.Selection) {
	f.StringVar(&s.Controller, "controller", "", "only scenarios for this type of controller: "+strings.Join(scenario.ControllerTypes(), ", "))
	f.StringVar(&s.Label, "label", "", "only scenarios with this label (see: vmreplay list)")
	a.sourceFlags(f, &s.CodeSource)
}

// selectionFlags adds the flags that select scenarios, a variant and a seed.
func (a *app) selectionFlags(f *pflag.FlagSet, s *scenario.Selection, seed *uint64) {
	a.filterFlags(f, s)
	f.StringVar(&s.Variant, "variant", scenario.All, "the controller's variant, or all (see: vmreplay list --variants)")
	f.Uint64Var(seed, "seed", 1, seedUsage)
}

func treesFileFlag(f *pflag.FlagSet, t *scenario.Trees) {
	f.StringVar(&t.File, "trees", "", "a file like vmreplay.yaml that lists source trees; its CRDs and settings apply too, its scenarios do not")
}

// allTreesFlags adds the flags that apply to every source tree. realDefault is the default of --real.
func (a *app) allTreesFlags(c *cobra.Command, s *scenario.Selection, realDefault ...string) {
	f, t := c.Flags(), &s.Trees
	treesFileFlag(f, t)
	f.BoolVar(&t.Isolate, "isolate", false, "start a fresh controller process for every run")
	f.BoolVar(&t.PlainGo, "plain-go", false, "build without the patched Go runtime; runs may then be nondeterministic")
	f.StringSliceVar(&t.Real, "real", realDefault, realUsage)
	t.Isolation.Log = &a.uses // here, because a command's PreRunE replaces its PreRun
	c.PreRun = func(c *cobra.Command, _ []string) {
		if c.Hidden { // a worker process leaves all messages to its parent
			t.IsOfWorker = true
			t.Isolation.Log = nil
			return
		}
		t.Warnings, t.Progress = a.err, a.buildProgress()
		t.RealChoice().Adopt()
		s.DefaultVariant = !c.Flags().Changed("variant")
	}
}

// acceptOldNames runs before every command. It translates an old value of --controller, and sends
// the note about old names to standard error, except in a worker process.
func (a *app) acceptOldNames(c *cobra.Command, _ []string) error {
	if !c.Hidden {
		a.deprecations.Out = a.err
	}
	if f := c.Flags().Lookup("controller"); f != nil {
		return f.Value.Set(a.deprecations.ControllerType(f.Value.String()))
	}
	return nil
}

// buildProgress returns the writer for the progress of slow builds, or nil with --quiet.
func (a *app) buildProgress() io.Writer {
	if a.quiet {
		return nil
	}
	return newBuildMeter(a.stderr)
}

// treeFlags adds the flags that describe the source tree under test.
func (a *app) treeFlags(c *cobra.Command, s *scenario.Selection) {
	a.allTreesFlags(c, s)
	f, t := c.Flags(), &s.Trees
	f.StringVar(&t.Dir, "tree", "", "the controller's source tree, which is only read: a folder, or a name from vmreplay.yaml")
	f.StringVar(&t.Package, "package", "", "the folder of the controller's package in the tree (default: the tree's root)")
	f.StringVar(&t.Binding, "binding", "", "the Go test file that starts the controller (see: vmreplay bind)")
	f.StringVar(&t.Patches, "patches", "", "a glob of patch files, applied in the order of their names: 'DIR/*.diff'")
	f.StringVar(&t.ModFile, "modfile", "", "a file of the tree to use instead of its go.mod")
	f.StringArrayVar(&t.BuildFlags, "build-flag", nil, "a flag for go test -c, such as -tags=integration; may be repeated")
	f.StringArrayVar(&t.As, "as", nil, "SET=VARIANT: also run a built-in controller's scenarios on the tree, and expect that variant's verdicts for this patch set; may be repeated")
}

// takesScenarios makes a command run the scenarios of scenariosOf. s is nil if a pack's scenarios do not apply. rule says
// whether the command also takes the ID of a finding.
func (a *app) takesScenarios(c *cobra.Command, s *scenario.Selection, use scenarioUse, rule saved.ArgumentRule) {
	validate, run := c.Args, c.RunE
	c.Args = cobra.ArbitraryArgs // validated below, once the defaults are filled in
	c.RunE = func(c *cobra.Command, paths []string) error {
		if _, err := rule.ResolveAll(paths); err != nil {
			return err
		}
		chosen, err := a.scenariosOf(c, s, paths, use)
		if err != nil {
			return err
		}
		defer chosen.Close()
		if validate != nil {
			if err := validate(c, chosen.Paths); err != nil {
				return err
			}
		}
		return run(c, chosen.Paths)
	}
	c.ValidArgsFunction = completeScenarios
}

// formats maps the values of --format to their writers.
type formats[T any] map[string]func(io.Writer, T) error

// writer returns the writer that --format names.
func writer[T any](name string, known formats[T]) (func(io.Writer, T) error, error) {
	if w, ok := known[name]; ok {
		return w, nil
	}
	return nil, scenario.UnknownValue("--format", "format", name, slices.Sorted(maps.Keys(known)))
}

// positive validates a flag that is a count.
func positive(flag string, n int) error {
	if n < 1 {
		return fmt.Errorf("%s: expected at least 1, found %d", flag, n)
	}
	return nil
}
