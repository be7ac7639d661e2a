package specs

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/diff/effect"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history/campaign"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/operator/revision"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/suite/inventory"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/packages"
	"github.com/vmreplay/vmreplay/sim/internal/util/shellword"
)

// None runs no test if it is the only element of Options.Suites.
const None = "none"

// Options are the settings of Compare.
type Options struct {
	// T is needed only to create synctest bubbles.
	T *testing.T
	// Root is the folder of the working tree's repository.
	Root string
	Base *revision.Copy
	// Suites, if set, are the only packages whose tests run, such as ./internal/... They are relative to the operator's module.
	// No budget then leaves out a spec.
	Suites []string
	Seed   uint64
	Jobs   int
	// Clock, if set, ends the runs at half its limit, which leaves the rest to generated cases.
	Clock *campaign.Clock
	// Env is the user's environment. The default is that of the process.
	Env []string
	// Progress receives messages about slow builds, and OnNotice a line for each package. Both may be nil.
	Progress io.Writer
	OnNotice func(render.Notice)
}

// Costs are counted in the steps of the simulation.
const (
	// budget is the cost after which only new and edited tests begin. Those end at twice as much.
	budget = 40_000
	// buildCost stands for the build of a test binary.
	buildCost = 10_000
)

// A comparison is the state of one call of Compare.
type comparison struct {
	Options
	sheet   *effect.Sheet
	code    *coverage.ChangedCode
	sandbox *launch.Sandbox
	module  *inventory.SourceModule
	// files are the changed files, relative to the module, and mirrors the module's folder in the copy that each side runs in.
	files   []string
	mirrors [2]string
	start   time.Time
	spent   int
	// added holds the new specs that pass on the working tree.
	added []*spec
}

// A binary is a test binary of the working tree.
type binary struct {
	*inventory.TestBinary
	// isChosen reports that Options.Suites names the package.
	isChosen bool
}

// choice returns the step that selects the binary.
func (b *binary) choice() string { return "add --suites " + shellword.Quote(b.String()) }

// Compare adds to a sheet what the tests show about its change. A package that cannot be used becomes a gap, and is no error.
func Compare(ctx context.Context, o Options, sheet *effect.Sheet) error {
	if slices.Equal(o.Suites, []string{None}) {
		return nil
	}
	dir, err := os.MkdirTemp("", "vmreplay-specs")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	o.Clock = cmp.Or(o.Clock, campaign.NewClock(0))
	c := &comparison{Options: o, sheet: sheet, code: sheet.Code, start: time.Now().UTC().Truncate(24 * time.Hour)}
	packages, err := c.open(ctx, dir)
	if err != nil {
		return err
	}
	err = new(loop.Loop).Do(ctx, func(t *loop.T) {
		for _, p := range packages {
			p.compare(t)
		}
	})
	if err == nil {
		err = c.searchFlakes(ctx)
	}
	for _, p := range packages {
		sheet.Tests = append(sheet.Tests, p.catalog.guards(p.gaps)...)
	}
	sheet.Tests = append(sheet.Tests, c.testsOfOtherModules()...)
	return err
}

// open returns the packages with tests that matter to the change, nearest first.
func (c *comparison) open(ctx context.Context, dir string) (all []*tester, _ error) {
	root := c.code.Modules[coverage.Head]
	files, err := c.Base.ChangedFiles(ctx)
	if err != nil {
		return nil, err
	}
	for _, file := range files {
		c.files = append(c.files, relative(root, file))
	}
	if c.Env == nil {
		c.Env = os.Environ()
	}
	if c.sandbox, err = launch.NewSandbox(ctx, dir, root, revision.WithoutRepository(c.Env)); err != nil {
		return nil, err
	}
	c.module = inventory.Read(root, c.sandbox.Tags, inventory.IsOutsideWildcards)
	var binaries []*binary
	for _, b := range c.module.Binaries() {
		binaries = append(binaries, &binary{TestBinary: b})
	}
	for _, pattern := range c.Suites {
		found := false
		for _, b := range binaries {
			if packages.MatchesAny([]string{filepath.Join(root, pattern)}, filepath.Join(root, b.Dir)) {
				b.isChosen, found = true, true
			}
		}
		if !found {
			return nil, fmt.Errorf("--suites: expected %s, or packages such as ./internal/controller or ./test/..., found no tests at %s in %s", None, pattern, root)
		}
	}
	var declared []*declaration
	for _, b := range binaries {
		if p := newTester(c, b); p != nil {
			all, declared = append(all, p), append(declared, p.catalog.declared...)
		}
	}
	rate(declared, c.code)
	slices.SortStableFunc(all, func(a, b *tester) int {
		return nearerFirst(slices.MinFunc(a.catalog.declared, nearerFirst), slices.MinFunc(b.catalog.declared, nearerFirst))
	})
	return all, nil
}

// affords reports whether the cost so far is below a limit, or the user has lifted the limits.
func (c *comparison) affords(limit int) bool { return len(c.Suites) > 0 || c.spent < limit }

// affordsUnedited reports whether tests that the change leaves alone may begin. They get less once a difference is known.
func (c *comparison) affordsUnedited() bool {
	return c.affords(budget/3) || len(c.sheet.Examples) == 0 && c.affords(budget)
}

// inTime returns the context of runs that begin now.
func (c *comparison) inTime(ctx context.Context) (context.Context, context.CancelFunc) {
	if c.Clock.Limit == 0 {
		return context.WithCancel(ctx)
	}
	return context.WithTimeout(ctx, c.Clock.Limit/2-c.Clock.Elapsed())
}

// read returns a file of one revision by its path in the module, or nil.
func (c *comparison) read(side coverage.Side, name string) []byte {
	text, err := os.ReadFile(filepath.Join(c.code.Modules[side], name))
	if err != nil {
		return nil
	}
	return text
}

func relative(dir, file string) string {
	name, _ := filepath.Rel(dir, file) // both are absolute
	return filepath.ToSlash(name)
}
