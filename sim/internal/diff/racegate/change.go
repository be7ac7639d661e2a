package racegate

import (
	"context"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/build/project"
	"github.com/vmreplay/vmreplay/sim/internal/diff/specs"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/operator/revision"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// A change is the difference between the working tree and its base. Its paths are absolute, and have no symbolic links.
type change struct {
	repository *revision.Repository
	base       *revision.Copy
	files      []string
	// lines holds the changed lines of the Go files that are neither tests nor vendored.
	lines revision.Lines
	// modules holds the results of codeOf.
	modules map[string]*coverage.ChangedCode
}

// openChange copies the commit at which the working directory's repository has left a revision. The caller removes that copy.
func openChange(ctx context.Context, name string) (*change, error) {
	repository, err := revision.Open(ctx, userfile.Absolute("."))
	if err != nil {
		return nil, err
	}
	fork, err := repository.ForkPoint(ctx, name)
	if err != nil {
		return nil, err
	}
	c := &change{repository: repository, modules: map[string]*coverage.ChangedCode{}}
	if c.base, err = repository.Copy(ctx, fork); err != nil {
		return nil, err
	}
	if c.files, err = c.base.ChangedFiles(ctx); err == nil {
		_, c.lines, err = c.base.ChangedLines(ctx)
	}
	if err != nil {
		c.base.Remove()
		return nil, err
	}
	return c, nil
}

// codeOf maps the change to the functions of a module.
func (c *change) codeOf(ctx context.Context, module string) (_ *coverage.ChangedCode, err error) {
	if c.modules[module] == nil {
		c.modules[module], err = coverage.ReadChange(ctx, c.base, module)
	}
	return c.modules[module], err
}

// settingsFiles decide how the packages below their folder are built or simulated.
var settingsFiles = []string{"go.mod", "go.work", project.Name}

// filesReaching returns the changed files that a suite links, or whose folders its code names. words are its arguments and variables,
// which may have paths. A name counts although a run shows what the suite reads, because the suite may read a file only after a fault.
func (c *change) filesReaching(s launch.ListedSuite, words []string) []string {
	dir := userfile.RealPath(s.Dir)
	linked := c.ownFolders(s.Linked)
	named := source.PathElements{}
	named.AddText(strings.Join(words, " "))
	for _, folder := range slices.DeleteFunc(slices.Clone(linked), isVendored) {
		for _, file := range source.Package(folder) {
			named.AddFile(file)
		}
	}
	for name := range testFilesIn(dir) {
		named.AddFile(filepath.Join(dir, name))
	}
	isOnWayToCode := map[string]bool{} // a link or a submodule decides which code a folder has
	for _, folder := range s.Linked {
		if isBelow(userfile.RealPath(folder), c.repository.Root) {
			for _, step := range wayTo(folder) {
				isOnWayToCode[step] = true
			}
		}
	}
	return slices.DeleteFunc(slices.Clone(c.files), func(file string) bool { return !isOnWayToCode[file] && !c.reaches(file, dir, linked, named) })
}

// reaches decides about one file, for the suite in dir.
func (c *change) reaches(file, dir string, linked []string, named source.PathElements) bool {
	folder := filepath.Dir(file)
	isGo := isGoFile(file)
	switch {
	case source.IsTest(file):
		return folder == dir
	case isGo && slices.Contains(linked, folder):
		return len(c.lines[file]) > 0 || isVendored(file)
	case isGo && hasVendoredCopy(folder, linked): // git may ignore that copy
		return len(c.lines[file]) > 0
	case isGo: // a test may compile a program
		return isBelow(file, filepath.Join(dir, "testdata"))
	case slices.Contains(settingsFiles, filepath.Base(file)):
		return slices.ContainsFunc(linked, func(other string) bool { return isBelow(other, folder) })
	}
	mayBeEmbedded := slices.ContainsFunc(linked, func(other string) bool { return isBelow(file, other) })
	return mayBeEmbedded || named.LeadTo(dir, file)
}

// hasVendoredCopy reports whether a suite links the package in a folder through a copy below vendor.
func hasVendoredCopy(folder string, linked []string) bool {
	module := suite.ModuleOf(folder)
	copied := "/vendor/" + path.Join(module.Path, relative(module.Dir, folder))
	return slices.ContainsFunc(linked, func(other string) bool { return strings.HasSuffix(filepath.ToSlash(other), copied) })
}

// ownFolders returns those of some folders that are in the repository. The import "C" has no folder.
func (c *change) ownFolders(all []string) (own []string) {
	for _, folder := range all {
		if resolved := userfile.RealPath(folder); folder != "" && isBelow(resolved, c.repository.Root) {
			own = append(own, resolved)
		}
	}
	slices.Sort(own)
	return slices.Compact(own)
}

// linesIn returns the changed lines of some files of a module, and the lines of the edited tests of the package in dir.
func (c *change) linesIn(module string, files []string, dir string, edits specs.TestEdits) (all []races.ChangedLines) {
	for _, file := range files {
		for _, span := range c.lines[file] {
			all = append(all, races.ChangedLines{File: relative(module, file), First: min(span.First, span.Last), Last: max(span.First, span.Last)})
		}
	}
	for _, test := range edits.Tests {
		if test.IsEdited {
			all = append(all, races.ChangedLines{File: relative(module, filepath.Join(dir, test.File)), First: test.First, Last: test.Last})
		}
	}
	return all
}

// testFilesIn returns the test files of a folder by their names.
func testFilesIn(dir string) map[string][]byte {
	texts := map[string][]byte{}
	entries, _ := os.ReadDir(dir) // a missing folder has no tests
	for _, entry := range entries {
		if source.IsTest(entry.Name()) {
			texts[entry.Name()], _ = os.ReadFile(filepath.Join(dir, entry.Name())) // the build reports a file that it cannot read
		}
	}
	return texts
}

// isVendored reports whether a path lies in the folder vendor of a module. A folder of that name above the module does not count,
// unless it has the list of the go command, which copies the go.mod of a library for an old module.
func isVendored(path string) bool {
	isAboveModule := false
	for ; path != filepath.Dir(path); path = filepath.Dir(path) {
		isAboveModule = isAboveModule || userfile.Exists(filepath.Join(path, "go.mod"))
		if filepath.Base(path) != "vendor" {
			continue
		}
		if !isAboveModule || userfile.Exists(filepath.Join(path, "modules.txt")) {
			return true
		}
	}
	return false
}

// isBelow reports whether a path is a folder, or lies within that folder.
func isBelow(path, folder string) bool {
	rest, err := filepath.Rel(folder, path)
	return err == nil && filepath.IsLocal(rest)
}

func relative(dir, file string) string {
	name, _ := filepath.Rel(dir, file) // both are absolute
	return filepath.ToSlash(name)
}
