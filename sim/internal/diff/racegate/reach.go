package racegate

import (
	"cmp"
	"context"
	"fmt"
	"path"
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

// reachOf returns nil if the change cannot affect a suite. It may run the suite once, to learn what that suite reads.
func (g *gate) reachOf(ctx context.Context, s *suite.BuiltSuite) (*reach, error) {
	listed, err := g.listingOf(ctx, s)
	if err != nil {
		return nil, err
	}
	c := g.change
	module := userfile.RealPath(s.Module.Dir)
	dir := userfile.RealPath(s.Dir)
	linked := c.ownFolders(listed.Linked)
	files := c.filesReaching(listed, slices.Concat(s.Args, s.Env))
	indirect, err := g.indirectReachOf(ctx, s, linked, files)
	if err != nil || len(files)+len(indirect.files) == 0 {
		return nil, err
	}
	if c.base.Path(module) == "" {
		return nil, fmt.Errorf("--base: expected suites of the repository %s, found one in %s: run the command there", c.repository.Root, dir)
	}
	r := &reach{}
	if r.code, err = c.codeOf(ctx, module); err != nil {
		return nil, err
	}
	ofSpecs := c.specSourcesOf(dir, linked)
	r.edits = ofSpecs.compareWith(testFilesIn(c.folderOnBase(dir)), testFilesIn(dir))
	r.edits.Folder = relative(module, dir)
	r.baseDoubt = indirect.doubt
	r.lines = c.linesIn(module, files, dir, r.edits)
	r.undone = inPlaceBuild{change: c, dir: dir, module: module, reaching: slices.Concat(files, indirect.files), linked: listed.Linked}.filesToUndo()
	for _, f := range r.code.Functions {
		file := filepath.Join(module, f.File)
		if slices.Contains(linked, filepath.Dir(file)) && !ofSpecs.declares[file] {
			r.functions = append(r.functions, f)
		}
	}
	if r.edits.ChangesCode { // otherwise only a directive has changed, such as go:embed
		files = slices.DeleteFunc(files, ofSpecs.has)
	}
	if shared := cmp.Or(firstUnmapped(files, r.code, r.functions), cmp.Or(indirect.files...)); shared != "" {
		r.sharedInput = userfile.Relative(shared)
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
	isDeclared := false
	for _, d := range edits.Tests {
		isItsTest := test.Kind != wire.Spec && !d.IsSpec && d.Title == test.Name
		isInFile := path.Join(edits.Folder, d.File) == place.File
		isItsSpec := test.Kind == wire.Spec && d.IsSpec && isInFile && d.First <= place.Line && place.Line <= d.Last
		if !isItsTest && !isItsSpec {
			continue
		}
		if d.IsEdited {
			return true
		}
		isDeclared = true
	}
	return !isDeclared && edits.ChangesCode
}
