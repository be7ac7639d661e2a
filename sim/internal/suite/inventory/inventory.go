// Package inventory lists the test binaries of a module, with the build tags that each needs. It reads the source, because
// go list hides the files behind a tag.
package inventory

import (
	"bytes"
	"cmp"
	"go/ast"
	"go/build"
	"go/build/constraint"
	"go/token"
	"io"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/build/libraries"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/util/goparse"
)

// A SourceModule holds the headers of a module's Go files.
type SourceModule struct {
	Path, Dir string
	tags      []string
	packages  source.Packages
	// needs holds the tags that each file needs, besides the user's.
	needs map[*source.ModuleFile][]string
	// Linked holds the import paths that the module's programs are built from.
	Linked map[string]bool
}

// IsOutsideWildcards reports whether a pattern such as ./... leaves out the folders of a name.
func IsOutsideWildcards(folder string) bool { return folder == "testdata" || folder[0] == '_' }

// Read reads the module in dir, for a user who has set some tags. skip, which may be nil, names folders to leave out.
func Read(dir string, tags []string, skip func(folder string) bool) *SourceModule {
	m := &SourceModule{Path: source.ModulePath(dir), Dir: dir, tags: tags, needs: map[*source.ModuleFile][]string{}, Linked: map[string]bool{}}
	m.packages = source.ReadPackages(dir, skip, m.chooseTags)
	m.Link(m.Linked, nil, m.packages.Programs()...)
	return m
}

// PackageOf returns the import path of a file's folder.
func (m *SourceModule) PackageOf(file string) string { return path.Join(m.Path, path.Dir(file)) }

// Builds reports whether a build with some further tags includes a file.
func (m *SourceModule) Builds(f *source.ModuleFile, tags []string) bool {
	settings := build.Default
	settings.BuildTags = slices.Concat(m.tags, tags)
	settings.OpenFile = func(string) (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(f.Text)), nil }
	matches, err := settings.MatchFile("", path.Base(f.Name))
	return matches || err != nil
}

// chooseTags records the tags that a file needs, and reports whether this machine can build it.
func (m *SourceModule) chooseTags(f *source.ModuleFile) bool {
	if m.Builds(f, nil) {
		return true
	}
	var named []string
	for line := range strings.Lines(string(f.Text)) {
		if expr, err := constraint.Parse(line); err == nil {
			expr.Eval(func(tag string) bool {
				isOtherSystem := !m.Builds(&source.ModuleFile{Name: "a_" + tag + ".go", Text: []byte("package a")}, nil)
				if !isOtherSystem && !reservedTag.MatchString(tag) {
					named = append(named, tag)
				}
				return false
			})
			break
		}
	}
	for _, tags := range combinations(named) {
		if m.Builds(f, tags) {
			m.needs[f] = tags
			return true
		}
	}
	return false
}

// reservedTag matches the tags that nobody passes with -tags, apart from those of systems.
var reservedTag = regexp.MustCompile(`^(ignore|race|msan|asan|cgo|gccgo|go1\..*|goexperiment\..*)$`)

// combinations returns the subsets of the first few tags, smallest first.
func combinations(tags []string) [][]string {
	const most = 8
	all := [][]string{nil}
	for _, tag := range tags[:min(len(tags), most)] {
		for _, smaller := range all {
			all = append(all, append(slices.Clip(smaller), tag))
		}
	}
	slices.SortStableFunc(all, func(a, b []string) int { return len(a) - len(b) })
	return all
}

// Link adds some packages to a set, with all that they import in a build with further tags.
func (m *SourceModule) Link(set map[string]bool, tags []string, importPaths ...string) {
	m.packages.Link(set, func(f *source.ModuleFile) bool { return m.needs[f] == nil || m.Builds(f, tags) }, importPaths...)
}

// ServesTests reports whether a file belongs to a package that no program links, such as a package of fakes.
func (m *SourceModule) ServesTests(file string) bool {
	return len(m.Linked) > 0 && !m.Linked[m.PackageOf(file)]
}

// A TestBinary is the tests of one package with one set of build tags.
type TestBinary struct {
	// Dir is relative to the module.
	Dir string
	// Tags are those that the binary needs, besides the user's.
	Tags []string
	// Tests are its test files.
	Tests []*source.ModuleFile
	// Owns holds the names of the files whose tests it runs. Of the binaries that share a file, only one owns that file.
	Owns map[string]bool
	// Imports holds the import paths that the module's files in the binary name.
	Imports map[string]bool
}

func (b *TestBinary) String() string { return strings.TrimSuffix("./"+b.Dir, "/.") }

// IsSuite reports whether the binary imports envtest, directly or through other packages of the module.
func (b *TestBinary) IsSuite() bool { return b.Imports[libraries.Envtest] }

// IsEndToEnd goes by the convention of Kubernetes and kubebuilder. It only keeps tests from running.
func (b *TestBinary) IsEndToEnd() bool {
	return slices.Contains(strings.Split(b.Dir, "/"), "e2e") || slices.Contains(b.Tags, "e2e")
}

// Binaries returns all test binaries of the module.
func (m *SourceModule) Binaries() (all []*TestBinary) {
	for _, importPath := range slices.Sorted(maps.Keys(m.packages)) {
		tests := slices.DeleteFunc(slices.Clone(m.packages[importPath]), func(f *source.ModuleFile) bool { return !source.IsTest(f.Name) })
		var variants []*TestBinary
		for _, f := range tests {
			if !slices.ContainsFunc(variants, func(b *TestBinary) bool { return slices.Equal(b.Tags, m.needs[f]) }) {
				variants = append(variants, &TestBinary{Dir: path.Dir(f.Name), Tags: m.needs[f], Owns: map[string]bool{}, Imports: map[string]bool{}})
			}
		}
		for _, b := range variants {
			b.Tests = slices.DeleteFunc(slices.Clone(tests), func(f *source.ModuleFile) bool { return !m.Builds(f, b.Tags) })
			m.Link(b.Imports, b.Tags, importPath)
			for _, f := range b.Tests {
				m.Link(b.Imports, b.Tags, f.Imports...)
			}
		}
		slices.SortStableFunc(variants, func(a, b *TestBinary) int {
			return cmp.Or(trueFirst(!a.IsEndToEnd(), !b.IsEndToEnd()), trueFirst(a.IsSuite(), b.IsSuite()), len(a.Tags)-len(b.Tags))
		})
		for _, f := range tests {
			variants[slices.IndexFunc(variants, func(b *TestBinary) bool { return slices.Contains(b.Tests, f) })].Owns[f.Name] = true
		}
		all = append(all, variants...)
	}
	return all
}

// NeedsCluster reports whether every Environment of the test files sets UseExistingCluster to a literal true. That saves a
// build. Any other use of an existing cluster ends the first run.
func (b *TestBinary) NeedsCluster() bool {
	environments, existing := 0, 0
	for _, f := range b.Tests {
		if !slices.Contains(f.Imports, libraries.Envtest) {
			continue
		}
		syntax, err := goparse.File(token.NewFileSet(), f.Name, f.Text)
		if err != nil { // the file may have another Environment
			return false
		}
		for _, literal := range source.Nodes[*ast.CompositeLit](syntax) {
			if source.TypeName(literal.Type) == "Environment" {
				environments++
			}
		}
		for _, field := range source.Nodes[*ast.KeyValueExpr](syntax) {
			pointer, isCall := field.Value.(*ast.CallExpr)
			if isCall && source.TypeName(field.Key) == "UseExistingCluster" && len(pointer.Args) == 1 && source.TypeName(pointer.Args[0]) == "true" {
				existing++
			}
		}
	}
	return existing > 0 && existing == environments
}

func trueFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return -1
	}
	return 1
}
