package cli

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/terminal"
	"github.com/vmreplay/vmreplay/sim/internal/operator/isolation"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
)

// Usage texts of flags that several commands take.
const (
	SeedUsage        = "the seed of all randomness in a run"
	OneVariantUsage  = "the controller's variant, if it has several, or a source tree's patch set (default: all patches)"
	realUsage        = "NAME=DIR: run this checkout of kubevirt, kube-ovn or deckhouse instead of its fake or model; or a tree of vmreplay.yaml that has plays, all such trees, or none; may be repeated"
	ParallelRunUsage = "the number of parallel runs; it does not change the results"
)

// SourceFlags adds --crds, and makes s report the old names in the scenarios that it loads.
func (a *App) SourceFlags(f *pflag.FlagSet, s *scenariofiles.CodeSource) {
	s.Deprecations = &a.Deprecations
	CrdFlag(f, s)
}

// CrdFlag adds --crds.
func CrdFlag(f *pflag.FlagSet, s *scenariofiles.CodeSource) {
	f.StringArrayVar(&s.CRDs, "crds", nil, "a file or folder with CRDs to install; may be repeated (default: the source tree's; see vmreplay explain crds)")
}

// FilterFlags adds the flags that select scenarios.
func (a *App) FilterFlags(f *pflag.FlagSet, s *scenariofiles.Selection) {
	f.StringVar(&s.Controller, "controller", "", "only scenarios for this type of controller: "+strings.Join(scenariofiles.ControllerTypes(), ", "))
	f.StringVar(&s.Label, "label", "", "only scenarios with this label (see: vmreplay list)")
	a.SourceFlags(f, &s.CodeSource)
}

// SelectionFlags adds the flags that select scenarios, a variant and a seed.
func (a *App) SelectionFlags(f *pflag.FlagSet, s *scenariofiles.Selection, seed *uint64) {
	a.FilterFlags(f, s)
	f.StringVar(&s.Variant, "variant", scenariofiles.All, "the controller's variant, or all (see: vmreplay list --variants)")
	f.Uint64Var(seed, "seed", 1, SeedUsage)
}

// TreesFileFlag adds --trees.
func TreesFileFlag(f *pflag.FlagSet, t *scenariofiles.Trees) {
	f.StringVar(&t.File, "trees", "", "a file like vmreplay.yaml that lists source trees; its CRDs and settings apply too, its scenarios do not")
}

// AllTreesFlags adds the flags that apply to every source tree. realDefault is the default of --real.
func (a *App) AllTreesFlags(c *cobra.Command, s *scenariofiles.Selection, realDefault ...string) {
	f, t := c.Flags(), &s.Trees
	TreesFileFlag(f, t)
	f.BoolVar(&t.Isolate, "isolate", false, "start a fresh controller process for every run")
	f.BoolVar(&t.PlainGo, "plain-go", false, "build without the patched Go runtime; runs may then be nondeterministic")
	f.StringSliceVar(&t.Real, "real", realDefault, realUsage)
	t.Isolation.Log = &a.Uses // here, because a command's PreRunE replaces its PreRun
	c.PreRun = func(c *cobra.Command, _ []string) {
		if c.Hidden { // a worker process leaves all messages to its parent
			t.IsOfWorker = true
			t.Isolation.Log = nil
			return
		}
		t.Warnings, t.Progress = a.Err, a.BuildProgress()
		t.RealChoice().Adopt()
		s.DefaultVariant = !c.Flags().Changed("variant")
	}
}

// acceptOldNames runs before every command. It translates an old value of --controller, and sends
// the note about old names to standard error, except in a worker process.
func (a *App) acceptOldNames(c *cobra.Command, _ []string) error {
	if !c.Hidden {
		a.Deprecations.Out = a.Err
	}
	if f := c.Flags().Lookup("controller"); f != nil {
		return f.Value.Set(a.Deprecations.ControllerType(f.Value.String()))
	}
	return nil
}

// BuildProgress returns the writer for the progress of slow builds, or nil with --quiet.
func (a *App) BuildProgress() io.Writer {
	if a.Quiet {
		return nil
	}
	return terminal.NewBuildMeter(a.stderr)
}

// TreeFlags adds the flags that describe the source tree under test.
func (a *App) TreeFlags(c *cobra.Command, s *scenariofiles.Selection) {
	a.AllTreesFlags(c, s)
	f, t := c.Flags(), &s.Trees
	f.StringVar(&t.Dir, "tree", "", "the controller's source tree, which is only read: a folder, or a name from vmreplay.yaml")
	f.StringVar(&t.Package, "package", "", "the folder of the controller's package in the tree (default: the tree's root)")
	f.StringVar(&t.Binding, "binding", "", "the Go test file that starts the controller (see: vmreplay bind)")
	f.StringVar(&t.Patches, "patches", "", "a glob of patch files, applied in the order of their names: 'DIR/*.diff'")
	f.StringVar(&t.ModFile, "modfile", "", "a file of the tree to use instead of its go.mod")
	f.StringArrayVar(&t.BuildFlags, "build-flag", nil, "a flag for go test -c, such as -tags=integration; may be repeated")
	f.StringArrayVar(&t.As, "as", nil, "SET=VARIANT: also run a built-in controller's scenarios on the tree, and expect that variant's verdicts for this patch set; may be repeated")
}

// ValuesFlag adds --values.
func ValuesFlag(c *cobra.Command, t *scenariofiles.Trees) {
	c.Flags().StringArrayVar(&t.Values, "values", nil, "a file with values for the Helm chart that installs the program, or for a chart that wraps it; may be repeated")
}

// Formats maps the values of --format to their writers.
type Formats[T any] map[string]func(io.Writer, T) error

// Writer returns the writer that --format names.
func Writer[T any](name string, known Formats[T]) (func(io.Writer, T) error, error) {
	if w, ok := known[name]; ok {
		return w, nil
	}
	return nil, scenariofiles.UnknownValue("--format", "format", name, slices.Sorted(maps.Keys(known)))
}

// Positive validates a flag that is a count.
func Positive(flag string, n int) error {
	if n < 1 {
		return fmt.Errorf("%s: expected at least 1, found %d", flag, n)
	}
	return nil
}

// OtherFlag returns the name of a given flag that is not listed, or "". --allow-programs applies to every run.
func OtherFlag(c *cobra.Command, listed []string) (name string) {
	c.LocalFlags().VisitAll(func(flag *pflag.Flag) {
		if flag.Changed && flag.Name != isolation.ConsentFlag && !slices.Contains(listed, flag.Name) {
			name = flag.Name
		}
	})
	return name
}
