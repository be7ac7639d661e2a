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
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

const envtestPackage = "sigs.k8s.io/controller-runtime/pkg/envtest"

// A module holds the headers of the working tree's Go files. Unlike go list, it sees the files behind every build tag, and
// needs no dependency.
type module struct {
	path, dir string
	tags      []string
	// packages holds the files of each import path.
	packages map[string][]*goFile
	// linked holds the import paths that the module's programs are built from.
	linked map[string]bool
}

type goFile struct {
	// name is relative to the module.
	name, clause string
	imports      []string
	// tags are those that the file needs, besides the user's.
	tags []string
	text []byte
}

func isTestFile(name string) bool { return strings.HasSuffix(name, "_test.go") }

func readModule(dir string, tags []string) *module {
	m := &module{path: source.ModulePath(dir), dir: dir, tags: tags, packages: map[string][]*goFile{}, linked: map[string]bool{}}
	files, _ := source.List(dir, func(folder string) bool { return folder == "testdata" || folder[0] == '_' }) // go cannot read the rest either
	var programs []string
	for _, file := range files {
		if !source.IsCode(file) && !isTestFile(file) || source.ModuleOf(filepath.Dir(file)) != dir {
			continue
		}
		f := &goFile{name: relative(dir, file)}
		f.text, _ = os.ReadFile(file) // the build reports a file that cannot be read or parsed
		f.clause, f.imports, _ = source.Header(f.text)
		if !m.chooseTags(f) {
			continue
		}
		importPath := m.packageOf(f.name)
		if m.packages[importPath] = append(m.packages[importPath], f); f.clause == "main" && !isTestFile(file) {
			programs = append(programs, importPath)
		}
	}
	m.link(m.linked, nil, programs...)
	return m
}

func (m *module) packageOf(file string) string { return path.Join(m.path, path.Dir(file)) }

// builds reports whether a build with some further tags includes a file.
func (m *module) builds(f *goFile, tags []string) bool {
	settings := build.Default
	settings.BuildTags = slices.Concat(m.tags, tags)
	settings.OpenFile = func(string) (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(f.text)), nil }
	matches, err := settings.MatchFile("", path.Base(f.name))
	return matches || err != nil
}

// chooseTags sets the tags of a file, and reports whether this machine can build it.
func (m *module) chooseTags(f *goFile) bool {
	if m.builds(f, nil) {
		return true
	}
	var named []string
	for line := range strings.Lines(string(f.text)) {
		if expr, err := constraint.Parse(line); err == nil {
			expr.Eval(func(tag string) bool {
				isOtherSystem := !m.builds(&goFile{name: "a_" + tag + ".go", text: []byte("package a")}, nil)
				if !isOtherSystem && tag != "ignore" && tag != "race" && tag != "cgo" {
					named = append(named, tag)
				}
				return false
			})
			break
		}
	}
	for _, f.tags = range append(slices.Collect(slices.Chunk(named, 1)), named) {
		if m.builds(f, f.tags) {
			return true
		}
	}
	return false
}

// link adds some packages to a set, with all that the module's own packages among them import.
func (m *module) link(set map[string]bool, tags []string, importPaths ...string) {
	for _, importPath := range importPaths {
		if set[importPath] {
			continue
		}
		set[importPath] = true
		for _, f := range m.packages[importPath] {
			if !isTestFile(f.name) && (f.tags == nil || m.builds(f, tags)) {
				m.link(set, tags, f.imports...)
			}
		}
	}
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
	tests   []*goFile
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
		tests := slices.DeleteFunc(slices.Clone(m.packages[importPath]), func(f *goFile) bool { return !isTestFile(f.name) })
		var variants []*binary
		for _, f := range tests {
			if !slices.ContainsFunc(variants, func(b *binary) bool { return slices.Equal(b.tags, f.tags) }) {
				variants = append(variants, &binary{dir: path.Dir(f.name), tags: f.tags, owns: map[string]bool{}, imports: map[string]bool{}})
			}
		}
		for _, b := range variants {
			b.tests = slices.DeleteFunc(slices.Clone(tests), func(f *goFile) bool { return !m.builds(f, b.tags) })
			m.link(b.imports, b.tags, importPath)
			for _, f := range b.tests {
				m.link(b.imports, b.tags, f.imports...)
			}
		}
		slices.SortStableFunc(variants, func(a, b *binary) int {
			return cmp.Or(trueFirst(!a.isEndToEnd(), !b.isEndToEnd()), trueFirst(a.isSuite(), b.isSuite()), len(a.tags)-len(b.tags))
		})
		for _, f := range tests {
			variants[slices.IndexFunc(variants, func(b *binary) bool { return slices.Contains(b.tests, f) })].owns[f.name] = true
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
		if !slices.Contains(f.imports, envtestPackage) {
			continue
		}
		syntax, _ := parser.ParseFile(token.NewFileSet(), "", f.text, parser.SkipObjectResolution) // the build reports an error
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
