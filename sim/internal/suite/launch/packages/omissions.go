package packages

import (
	"context"
	"fmt"
	"go/build"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/inventory"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/goargs"
	"github.com/vmreplay/vmreplay/sim/internal/suite/racefile"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// Omissions are what lies within the patterns of a go test command, and is left out without a word from the go command.
// All folders are absolute, and have no symbolic links.
type Omissions struct {
	// Simulated holds the folders of the suites that the command does build.
	Simulated []string
	Tagged    []TaggedFile
	// WithFindings holds the folders that have a racefile.Folder. commonOmissions removes the simulated ones.
	WithFindings []string
	// Misplaced holds the saved findings that are in a testdata folder, but not in a racefile.Folder.
	Misplaced []string
	// BuiltForReplays holds the folders that were built only for the replay of their saved findings.
	BuiltForReplays []string
}

// A TaggedFile is a test file of a suite that the build leaves out.
type TaggedFile struct {
	Dir, Name string
	// Tags is the value of -tags that includes the file.
	Tags string
}

// FindOmissions looks at the source of the main modules. all and s describe the packages of the command.
func (p PackageLister) FindOmissions(ctx context.Context, g goargs.GoTestArgs, all []GoListEntry, s PackageSelection) (o Omissions) {
	if g.RunsNoTest() { // such a command runs no test, so it cannot cover what another leaves out
		return o
	}
	o.Simulated = s.SuiteFolders(all)
	quiet := p.Quiet()
	modules, _ := quiet.goList(ctx, append(g.Only("mod", "modfile"), "-m", "-json=Dir")) // go test meets the same error
	for _, listed := range modules {
		if listed.Dir == "" { // the command names files outside any module
			continue
		}
		dir := userfile.RealPath(listed.Dir)
		unread := &inventory.SourceModule{Path: source.ModulePath(dir), Dir: dir}
		files, _ := source.List(dir, nil) // go cannot read the rest either
		if leavesOutTests(unread, files, g) {
			o.Tagged = append(o.Tagged, quiet.taggedFiles(ctx, inventory.Read(dir, g.Tags(), nil), g)...)
		}
		o.WithFindings = append(o.WithFindings, foldersWithFindings(unread, files, g.Packages)...)
		o.Misplaced = append(o.Misplaced, misplacedFindings(unread, files, g.Packages)...)
	}
	return o
}

// leavesOutTests reports whether a build constraint excludes a test file within the patterns. Most commands exclude none, and
// need not read the whole module.
func leavesOutTests(m *inventory.SourceModule, files []string, g goargs.GoTestArgs) bool {
	excluded := map[string]bool{}
	for _, file := range files {
		if !source.IsTest(file) {
			continue
		}
		text, _ := os.ReadFile(file) // go test reports the error
		if !m.Builds(&source.ModuleFile{Name: file, Text: text}, g.Tags()) {
			excluded[filepath.Dir(file)] = true
		}
	}
	for dir := range excluded {
		if matchesPatterns(g.Packages, m, suite.RelativeTo(m.Dir, dir)) {
			return true
		}
	}
	return false
}

func (p PackageLister) taggedFiles(ctx context.Context, m *inventory.SourceModule, g goargs.GoTestArgs) (files []TaggedFile) {
	tagged := slices.DeleteFunc(m.Binaries(), func(b *inventory.TestBinary) bool { return len(b.Tags) == 0 || !matchesPatterns(g.Packages, m, b.Dir) })
	for _, b := range p.suitesAmong(ctx, m, tagged, g) {
		for _, f := range b.Tests {
			if b.Owns[f.Name] && !m.Builds(f, nil) {
				files = append(files, TaggedFile{Dir: filepath.Join(m.Dir, b.Dir), Name: f.Name, Tags: joinTags(g.Tags(), b.Tags)})
			}
		}
	}
	return files
}

func foldersWithFindings(m *inventory.SourceModule, files, patterns []string) (dirs []string) {
	for _, file := range files {
		dir, isSaved := strings.CutSuffix(filepath.Dir(file), "/"+racefile.Folder)
		if isSaved && source.ModuleOf(dir) == m.Dir && matchesPatterns(patterns, m, suite.RelativeTo(m.Dir, dir)) {
			dirs = append(dirs, dir)
		}
	}
	return dirs
}

func misplacedFindings(m *inventory.SourceModule, files, patterns []string) (paths []string) {
	for _, file := range files {
		dir := racefile.MisplacedIn(m.Dir, file)
		if dir != "" && source.ModuleOf(filepath.Dir(file)) == m.Dir && matchesPatterns(patterns, m, suite.RelativeTo(m.Dir, dir)) {
			paths = append(paths, file)
		}
	}
	return paths
}

// matchesPatterns reports whether the patterns of go test would match a folder of a module, if that folder had a Go file to build.
func matchesPatterns(patterns []string, m *inventory.SourceModule, folder string) bool {
	if len(patterns) == 0 {
		patterns = []string{"."}
	}
	return slices.ContainsFunc(patterns, func(pattern string) bool {
		switch {
		case pattern == "all" || pattern == "work":
			pattern = m.Path + "/..."
		case filepath.IsAbs(pattern):
			return matchesPattern(filepath.Clean(pattern), filepath.Join(m.Dir, folder))
		case build.IsLocalImport(pattern):
			return matchesPattern(filepath.Join(userfile.RealPath(userfile.Absolute(".")), pattern), filepath.Join(m.Dir, folder))
		}
		return matchesPattern(pattern, path.Join(m.Path, folder))
	})
}

// matchesPattern follows "go help packages".
func matchesPattern(pattern, name string) bool {
	if name == strings.TrimSuffix(pattern, "/...") {
		return true
	}
	expression, err := regexp.Compile("^" + strings.ReplaceAll(regexp.QuoteMeta(pattern), `\.\.\.`, "(.*)") + "$")
	if err != nil || !expression.MatchString(name) {
		return false
	}
	inWildcards := strings.Join(expression.FindStringSubmatch(name)[1:], "/")
	return !slices.ContainsFunc(strings.FieldsFunc(inWildcards, func(r rune) bool { return r == '/' }), inventory.IsOutsideWildcards)
}

// CommonOmissions returns what one command has left out and no other has run, as a Makefile may with other tags.
func CommonOmissions(all []Omissions) (common Omissions) {
	for _, one := range all {
		common.Simulated = append(common.Simulated, one.Simulated...)
		common.Tagged = append(common.Tagged, one.Tagged...)
		common.WithFindings = append(common.WithFindings, one.WithFindings...)
		common.Misplaced = append(common.Misplaced, one.Misplaced...)
		common.BuiltForReplays = append(common.BuiltForReplays, one.BuiltForReplays...)
	}
	for _, one := range all {
		common.Tagged = slices.DeleteFunc(common.Tagged, one.builds)
	}
	common.Misplaced = slices.Compact(slices.Sorted(slices.Values(common.Misplaced)))
	slices.Sort(common.WithFindings)
	common.WithFindings = slices.DeleteFunc(slices.Compact(common.WithFindings), func(dir string) bool { return slices.Contains(common.Simulated, dir) })
	return common
}

func (o Omissions) builds(f TaggedFile) bool {
	isSame := func(other TaggedFile) bool { return other.Dir == f.Dir && other.Name == f.Name }
	return slices.Contains(o.Simulated, f.Dir) && !slices.ContainsFunc(o.Tagged, isSame)
}

// TaggedSuites counts the suites in which build tags hide tests.
func (o Omissions) TaggedSuites() int {
	dirs := map[string]bool{}
	for _, f := range o.Tagged {
		dirs[f.Dir] = true
	}
	return len(dirs)
}

// DescribeTagged returns a clause for each suite and each list of tags that it needs.
func (o Omissions) DescribeTagged(workDir string) (clauses []string) {
	for _, f := range o.Tagged {
		format := "the suite %s needs -tags %s"
		if slices.Contains(o.Simulated, f.Dir) {
			format = "some tests of the suite %s need -tags %s"
		}
		clauses = append(clauses, fmt.Sprintf(format, suite.RelativeTo(userfile.RealPath(workDir), f.Dir), f.Tags))
	}
	slices.Sort(clauses)
	return slices.Compact(clauses)
}
