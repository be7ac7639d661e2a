package specs

import (
	"bytes"
	"cmp"
	"go/ast"
	"go/build"
	"go/build/constraint"
	"go/parser"
	"go/token"
	"io"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

const envtestPackage = "sigs.k8s.io/controller-runtime/pkg/envtest"

// A module holds the headers of the working tree's Go files.
type module struct {
	path, dir string
	tags      []string
	packages  source.Packages
	// needs holds the tags that each file needs, besides the user's.
	needs map[*source.ModuleFile][]string
	// linked holds the import paths that the module's programs are built from.
	linked map[string]bool
}

func readModule(dir string, tags []string) *module {
	m := &module{path: source.ModulePath(dir), dir: dir, tags: tags, needs: map[*source.ModuleFile][]string{}, linked: map[string]bool{}}
	m.packages = source.ReadPackages(dir, func(folder string) bool { return folder == "testdata" || folder[0] == '_' }, m.chooseTags)
	m.link(m.linked, nil, m.packages.Programs()...)
	return m
}

func (m *module) packageOf(file string) string { return path.Join(m.path, path.Dir(file)) }

// builds reports whether a build with some further tags includes a file.
func (m *module) builds(f *source.ModuleFile, tags []string) bool {
	settings := build.Default
	settings.BuildTags = slices.Concat(m.tags, tags)
	settings.OpenFile = func(string) (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(f.Text)), nil }
	matches, err := settings.MatchFile("", path.Base(f.Name))
	return matches || err != nil
}

// chooseTags records the tags that a file needs, and reports whether this machine can build it.
func (m *module) chooseTags(f *source.ModuleFile) bool {
	if m.builds(f, nil) {
		return true
	}
	var named []string
	for line := range strings.Lines(string(f.Text)) {
		if expr, err := constraint.Parse(line); err == nil {
			expr.Eval(func(tag string) bool {
				isOtherSystem := !m.builds(&source.ModuleFile{Name: "a_" + tag + ".go", Text: []byte("package a")}, nil)
				if !isOtherSystem && tag != "ignore" && tag != "race" && tag != "cgo" {
					named = append(named, tag)
				}
				return false
			})
			break
		}
	}
	for _, tags := range append(slices.Collect(slices.Chunk(named, 1)), named) {
		if m.builds(f, tags) {
			m.needs[f] = tags
			return true
		}
	}
	return false
}

// link adds some packages to a set, with all that they import in a build with further tags.
func (m *module) link(set map[string]bool, tags []string, importPaths ...string) {
	m.packages.Link(set, func(f *source.ModuleFile) bool { return m.needs[f] == nil || m.builds(f, tags) }, importPaths...)
}

// servesTests reports whether a file belongs to a package that no program links, such as a package of fakes.
func (m *module) servesTests(file string) bool {
	return len(m.linked) > 0 && !m.linked[m.packageOf(file)]
}

// A binary is the tests of one package with one set of build tags.
type binary struct {
	dir  string
	tags []string
	// tests are its test files. Of the binaries that share a file, only one owns it and runs its tests.
	tests   []*source.ModuleFile
	owns    map[string]bool
	imports map[string]bool
	// isChosen reports that Options.Suites names the package.
	isChosen bool
}

func (b *binary) String() string { return strings.TrimSuffix("./"+b.dir, "/.") }

func (b *binary) isSuite() bool { return b.imports[envtestPackage] }

// isEndToEnd goes by the convention of Kubernetes and kubebuilder. It only keeps tests from running.
func (b *binary) isEndToEnd() bool {
	return slices.Contains(strings.Split(b.dir, "/"), "e2e") || slices.Contains(b.tags, "e2e")
}

// binaries returns all test binaries of the module.
func (m *module) binaries() (all []*binary) {
	for _, importPath := range slices.Sorted(maps.Keys(m.packages)) {
		tests := slices.DeleteFunc(slices.Clone(m.packages[importPath]), func(f *source.ModuleFile) bool { return !source.IsTest(f.Name) })
		var variants []*binary
		for _, f := range tests {
			if !slices.ContainsFunc(variants, func(b *binary) bool { return slices.Equal(b.tags, m.needs[f]) }) {
				variants = append(variants, &binary{dir: path.Dir(f.Name), tags: m.needs[f], owns: map[string]bool{}, imports: map[string]bool{}})
			}
		}
		for _, b := range variants {
			b.tests = slices.DeleteFunc(slices.Clone(tests), func(f *source.ModuleFile) bool { return !m.builds(f, b.tags) })
			m.link(b.imports, b.tags, importPath)
			for _, f := range b.tests {
				m.link(b.imports, b.tags, f.Imports...)
			}
		}
		slices.SortStableFunc(variants, func(a, b *binary) int {
			return cmp.Or(trueFirst(!a.isEndToEnd(), !b.isEndToEnd()), trueFirst(a.isSuite(), b.isSuite()), len(a.tags)-len(b.tags))
		})
		for _, f := range tests {
			variants[slices.IndexFunc(variants, func(b *binary) bool { return slices.Contains(b.tests, f) })].owns[f.Name] = true
		}
		all = append(all, variants...)
	}
	return all
}

// needsCluster reports whether every Environment of the test files sets UseExistingCluster to a literal true. That saves a
// build. Any other use of an existing cluster ends the first run.
func (b *binary) needsCluster() bool {
	environments, existing := 0, 0
	for _, f := range b.tests {
		if !slices.Contains(f.Imports, envtestPackage) {
			continue
		}
		syntax, _ := parser.ParseFile(token.NewFileSet(), "", f.Text, parser.SkipObjectResolution) // the build reports an error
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
