package racegate

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/diff/specs"
	"github.com/vmreplay/vmreplay/sim/internal/engine/callstack"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// A reach is the part of a change that can affect one suite.
type reach struct {
	suiteChange
	// code maps the change to the functions of the suite's module. functions are the changed ones that the suite links.
	code      *coverage.ChangedCode
	functions []*coverage.ChangedFunction
	// lines holds the changed lines of the suite's code, and the lines of its edited tests.
	lines []races.ChangedLines
	// sharedInput names a changed input that any test may depend on, such as a CRD or go.mod. It is "" if there is none.
	sharedInput string
}

// A suiteChange is what the comparison with the base needs to know about the change of one suite.
type suiteChange struct {
	edits specs.TestEdits
	// undone lists the files whose change an overlay can undo to build the base, or is nil if the base needs its own folder.
	undone []string
	// baseDoubt, if set, says why the base may run with a part of the change, so that a race on the base may still be new. It
	// continues the sentence "main has it too, but".
	baseDoubt string
}

// reachOf returns nil if the change cannot affect a suite.
func (g *gate) reachOf(ctx context.Context, s *suite.BuiltSuite) (*reach, error) {
	listed, err := g.listingOf(ctx, s)
	if err != nil {
		return nil, err
	}
	files := g.change.filesReaching(listed, slices.Concat(s.Args, s.Env))
	if len(files) == 0 {
		return nil, nil
	}
	module := userfile.RealPath(s.Module.Dir)
	dir := userfile.RealPath(s.Dir)
	if g.change.base.Path(module) == "" {
		return nil, fmt.Errorf("--base: expected suites of the repository %s, found one in %s: run the command there", g.change.repository.Root, dir)
	}
	r := &reach{}
	if r.code, err = g.change.codeOf(ctx, module); err != nil {
		return nil, err
	}
	r.edits = specs.CompareTests(testFilesIn(g.change.folderOnBase(dir)), testFilesIn(dir))
	if generated := g.change.generatedFrom(files); generated != "" {
		r.baseDoubt = "is built with " + generated + ", which git ignores and the change may have generated: commit that file"
	}
	r.lines = g.change.linesIn(module, files, dir, r.edits)
	linked := g.change.ownFolders(listed.Linked)
	r.undone = inPlaceBuild{change: g.change, dir: dir, module: module, reaching: files, linked: listed.Linked}.filesToUndo()
	for _, f := range r.code.Functions {
		if slices.Contains(linked, filepath.Dir(filepath.Join(module, f.File))) {
			r.functions = append(r.functions, f)
		}
	}
	if unmapped := firstUnmapped(files, r.code, r.functions); unmapped != "" {
		r.sharedInput = userfile.Relative(unmapped)
	}
	if r.sharedInput == "" && len(r.functions) == 0 && !r.edits.ChangesCode {
		return nil, nil
	}
	return r, nil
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

// isEdited counts a test that the package does not declare, such as a spec of a library, if any code of the tests has changed.
func isEdited(test wire.Test, module suite.Module, edits specs.TestEdits) bool {
	place := callstack.Parse(module.Relative(test.Place))
	i := slices.IndexFunc(edits.Tests, func(d specs.DeclaredTest) bool {
		if test.Kind != wire.Spec {
			return !d.IsSpec && d.Title == test.Name
		}
		return d.IsSpec && d.File == filepath.Base(place.File) && d.First <= place.Line && place.Line <= d.Last
	})
	if i < 0 {
		return edits.ChangesCode
	}
	return edits.Tests[i].IsEdited
}
