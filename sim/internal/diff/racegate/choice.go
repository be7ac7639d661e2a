package racegate

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/build/copies"
	"github.com/vmreplay/vmreplay/sim/internal/build/instrument"
	"github.com/vmreplay/vmreplay/sim/internal/diff/specs"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// A choice says which tests of a suite are searched.
type choice struct {
	// target is the suite with filters for those tests, or nil if none reaches the change.
	target *suite.BuiltSuite
	// reason says which tests those are.
	reason string
	lines  []races.ChangedLines
	suiteChange
}

// A suiteChange is what the comparison with the base needs to know about the change of one suite.
type suiteChange struct {
	edits specs.TestEdits
	// undone is the result of filesToUndo, and generated that of generatedFrom.
	undone    []string
	generated string
}

// choose decides which tests of a suite reach the change.
func (g *gate) choose(ctx context.Context, s *suite.BuiltSuite) (choice, error) {
	listed, err := g.listingOf(ctx, s)
	if err != nil {
		return choice{}, err
	}
	files := g.change.filesReaching(listed, slices.Concat(s.Args, s.Env))
	if len(files) == 0 {
		return choice{}, nil
	}
	module := userfile.RealPath(s.Module.Dir)
	dir := userfile.RealPath(s.Dir)
	if g.change.base.Path(module) == "" {
		return choice{}, fmt.Errorf("--base: expected suites of the repository %s, found one in %s: run the command there", g.change.repository.Root, dir)
	}
	code, err := g.change.codeOf(ctx, module)
	if err != nil {
		return choice{}, err
	}
	var c choice
	c.edits = specs.CompareTests(testFilesIn(g.change.folderOnBase(dir)), testFilesIn(dir))
	c.generated = g.change.generatedFrom(files)
	c.lines = g.change.linesIn(module, files, dir, c.edits)
	linked := g.change.ownFolders(listed.Linked)
	c.undone = inPlaceBuild{change: g.change, dir: dir, module: module, reaching: files, linked: listed.Linked}.filesToUndo()
	var functions []*coverage.ChangedFunction
	for _, f := range code.Functions {
		if slices.Contains(linked, filepath.Dir(filepath.Join(module, f.File))) {
			functions = append(functions, f)
		}
	}
	switch unmapped := firstUnmapped(files, code, functions); {
	case unmapped != "":
		return c.ofAll(s, "any of them may depend on "+userfile.Relative(unmapped)), nil
	case c.edits.ChangesSetUp:
		return c.ofAll(s, "the change edits their set-up"), nil
	case len(functions) == 0 && !c.edits.ChangesCode:
		return c, nil
	}
	return g.chooseByRun(ctx, s, c, functions)
}

// listingOf asks go list again only if the first listing cannot have the suite.
func (g *gate) listingOf(ctx context.Context, s *suite.BuiltSuite) (launch.ListedSuite, error) {
	for _, listed := range g.listed.Suites {
		if userfile.RealPath(listed.Dir) == userfile.RealPath(s.Dir) {
			return listed, nil
		}
	}
	return launch.ListBuilt(ctx, s, g.options.Options)
}

// firstUnmapped returns a file whose change neither the edited tests nor some changed functions account for, or "".
func firstUnmapped(files []string, code *coverage.ChangedCode, functions []*coverage.ChangedFunction) string {
	for _, file := range files {
		name := relative(code.Modules[coverage.Head], file)
		isOwnCode := source.IsCode(file) && source.ModuleOf(filepath.Dir(file)) == code.Modules[coverage.Head]
		isMapped := isOwnCode && !slices.Contains(code.Unmapped, name) && !slices.Contains(code.Tests, name)
		hasAllUses := len(code.Unparsed) == 0 && len(functions) > 0
		isAccountedFor := isMapped && hasAllUses
		if !source.IsTest(file) && !isAccountedFor {
			return file
		}
	}
	return ""
}

func (c choice) ofAll(s *suite.BuiltSuite, because string) choice {
	c.target = s
	c.reason = fmt.Sprintf("the search has all tests of %s, because %s", s.Package(), because)
	return c
}

// chooseByRun selects the tests that are edited, or that enter one of some functions in a run without faults.
func (g *gate) chooseByRun(ctx context.Context, s *suite.BuiltSuite, c choice, functions []*coverage.ChangedFunction) (choice, error) {
	r, err := g.survey(ctx, s, functions)
	if err != nil {
		return c, err
	}
	if !passes(r) {
		return c.ofAll(s, "a test fails or is slow without faults"), nil
	}
	if f := firstUnentered(functions, r); f != nil {
		return c.ofAll(s, "none runs the changed function "+f.Name+" without faults"), nil
	}
	chosen := selectTests(r, s.Module, c.edits, functions)
	switch {
	case chosen.count() == 0:
		return c, nil
	case chosen.count() == chosen.total:
		return c.ofAll(s, "each is edited or runs changed code"), nil
	}
	c.target = chosen.applyTo(s)
	alone, err := g.runWithoutFaults(ctx, c.target)
	if err != nil {
		return c, err
	}
	if !passes(alone) || !chosen.hasRunIn(alone) {
		return c.ofAll(s, "those that reach the change do not pass without the others"), nil
	}
	c.reason = fmt.Sprintf("the search has %d of the %s of %s: %d new or edited, and %d more with changed code",
		chosen.count(), render.Plural(chosen.total, "test"), s.Package(), chosen.edited, chosen.reaching)
	return c, nil
}

// survey runs a suite without faults, and with counters in the packages of some functions. The search gets no such binary, because
// a finding has to replay on the ordinary one.
func (g *gate) survey(ctx context.Context, s *suite.BuiltSuite, functions []*coverage.ChangedFunction) (*suite.SuiteResult, error) {
	counted := s
	if len(functions) > 0 {
		variant, release, err := launch.BuildVariant(ctx, s, launch.SuiteVariant{Dir: s.Dir, Files: withCounters(s.Module, functions)}, g.options.Options)
		if err != nil {
			return nil, err
		}
		defer release()
		counted = variant
	}
	serial := *counted // the counters do not say which of two parallel tests has run a block
	serial.Args = serial.Args.With("test.parallel", "1")
	return g.runWithoutFaults(ctx, &serial)
}

func withCounters(module suite.Module, functions []*coverage.ChangedFunction) map[string][]byte {
	files := map[string][]byte{}
	for _, f := range functions {
		path := module.Absolute(f.File)
		if f.Versions[coverage.Head] != nil && files[path] == nil {
			text, _ := os.ReadFile(path) // the suite has just been built from it
			files[path] = instrument.Traced(text, f.File, copies.InStandardLibrary("agent/tracing"))
		}
	}
	return files
}

// minTestTime spares the tests of a short search from being called slow.
const minTestTime = 10 * time.Second

// runWithoutFaults gives up on a test that the search would set aside.
func (g *gate) runWithoutFaults(ctx context.Context, s *suite.BuiltSuite) (*suite.SuiteResult, error) {
	plan := &suite.FaultPlan{}
	if g.limits.For > 0 {
		plan.MaxTestTime = max(g.limits.For/2, minTestTime)
	}
	return g.run(ctx, s, s.Case(s.Seed, plan))
}

// run returns either a result or an error.
func (g *gate) run(ctx context.Context, s *suite.BuiltSuite, c suite.Invocation) (*suite.SuiteResult, error) {
	return runWith(ctx, g.options.Runner, s, c)
}

func runWith(ctx context.Context, run suite.CaseRunner, s *suite.BuiltSuite, c suite.Invocation) (*suite.SuiteResult, error) {
	r, err := analysis.RunOnce(ctx, s, run, c)
	if err == nil && r == nil {
		return nil, context.Canceled
	}
	return r, err
}

func passes(r *suite.SuiteResult) bool { return r.HasVerdict() && r.Passed() }
