package layout

import (
	"errors"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// folders lists the folders of sim/internal from the bottom up. docs/contributing/architecture.md says what each holds.
var folders = []string{
	"agent", "migrate", "util", "verdict",
	"run", "oracle", "simulator", // the simulator
	"operator", "build", "finding", "search", // what all sources of cases share
	"scenario", "suite", "history", // the sources of cases
	"diff", "command",
}

// rankOf returns the index in folders of the folder that holds a directory of sim, or -1.
func rankOf(dir string) int {
	rest, isInternal := strings.CutPrefix(dir, "internal/")
	if !isInternal {
		return -1
	}
	folder, _, _ := strings.Cut(rest, "/")
	return slices.Index(folders, folder)
}

func TestFoldersAreListedAndExplained(t *testing.T) {
	entries, err := os.ReadDir(simDir + "/internal")
	if err != nil {
		t.Fatal(err)
	}
	for _, entry := range entries {
		if entry.Name() != "source.go" && !slices.Contains(folders, entry.Name()) {
			t.Errorf("sim/internal/%s: expected one of the folders %v: move it into one", entry.Name(), folders)
		}
	}
	for _, folder := range folders {
		if _, err := os.Stat(simDir + "/internal/" + folder + "/doc.go"); err != nil {
			t.Errorf("expected a doc.go that explains the folder: %v", err)
		}
	}
}

func TestFoldersImportOnlyLowerOnes(t *testing.T) {
	for dir, imports := range listImports(t) {
		for _, imported := range imports {
			if to, inSim := dirOf(imported); inSim && rankOf(dir) >= 0 && rankOf(to) > rankOf(dir) {
				t.Errorf("sim/%s imports sim/%s, which is in a higher folder: pass the value in, or move the shared code down", dir, to)
			}
		}
	}
}

// The author's scenarios and suites can gate a pull request, so no guess and no generated history may influence them.
// Unlike the order of the folders, this rule also follows imports through the public packages.
func TestScenariosAndSuitesNeedNoGeneratedHistories(t *testing.T) {
	isGenerated := func(imported string) bool {
		to, inSim := dirOf(imported)
		return inSim && rankOf(to) >= slices.Index(folders, "history")
	}
	all := listPackages(t)
	if !slices.ContainsFunc(all["internal/command"].Deps, isGenerated) {
		t.Fatal("expected the commands to depend on the folder history: has the module path changed?")
	}
	for dir, p := range all {
		runsWrittenCases := dir == "." || rankOf(dir) == slices.Index(folders, "scenario") || rankOf(dir) == slices.Index(folders, "suite")
		if i := slices.IndexFunc(p.Deps, isGenerated); runsWrittenCases && i >= 0 {
			t.Errorf("sim/%s depends on %s: expected neither generated histories nor the search for guesses; pass the value in", dir, p.Deps[i])
		}
	}
}

// A search for the name of a type must find one concept. Options is exempt, because by Go's convention it always holds
// the settings of its own package. The agent can share no type with the other folders, so its names count separately.
func TestTypeNamesAreUnique(t *testing.T) {
	d := declarations{t: t, files: token.NewFileSet(), listed: listPackages(t), checked: map[string]*types.Package{}}
	declaredIn := map[string][]string{}
	for _, dir := range slices.Sorted(maps.Keys(d.listed)) {
		if rankOf(dir) < 0 {
			continue
		}
		scope := d.of(dir).Scope()
		for _, name := range scope.Names() {
			if named, is := scope.Lookup(name).(*types.TypeName); is && named.Exported() && !named.IsAlias() {
				if name != "Options" && rankOf(dir) == slices.Index(folders, "agent") {
					name += " of the agent"
				}
				declaredIn[name] = append(declaredIn[name], dir)
			}
		}
	}
	if len(declaredIn["Options"]) < 2 {
		t.Fatalf("expected several packages to declare Options, found %v: are the packages still read?", declaredIn["Options"])
	}
	for name, dirs := range declaredIn {
		if len(dirs) > 1 && name != "Options" {
			t.Errorf("the type %s is declared in %v: merge the types if they are one concept, or else name each for its own", name, dirs)
		}
	}
}

// maxMethods is the size above which a type has more than one job.
const maxMethods = 40

// Promoted methods count too, because embedding a large type does not split it.
func TestTypesAboveTheSimulatorAreSmall(t *testing.T) {
	d := declarations{t: t, files: token.NewFileSet(), listed: listPackages(t), checked: map[string]*types.Package{}}
	largest := 0
	for dir := range d.listed {
		if rankOf(dir) <= slices.Index(folders, "simulator") {
			continue
		}
		p := d.of(dir)
		for _, name := range p.Scope().Names() {
			if named, is := p.Scope().Lookup(name).(*types.TypeName); is && !named.IsAlias() {
				n := ownMethods(named.Type())
				if largest = max(largest, n); n > maxMethods {
					t.Errorf("%s.%s: expected at most %d methods, found %d: split it by job", p.Path(), name, maxMethods, n)
				}
			}
		}
	}
	if largest < maxMethods/2 {
		t.Errorf("expected some type with %d methods or more, found at most %d: are the packages still read?", maxMethods/2, largest)
	}
}

// declarations checks the types of the packages within sim, without function bodies. It loads no other package, so
// types from elsewhere are invalid and have no methods.
type declarations struct {
	t       *testing.T
	files   *token.FileSet
	listed  map[string]*listedPackage
	checked map[string]*types.Package
}

// Import implements types.Importer.
func (d declarations) Import(path string) (*types.Package, error) {
	if dir, inSim := dirOf(path); inSim {
		return d.of(dir), nil
	}
	return nil, errors.ErrUnsupported
}

func (d declarations) of(dir string) *types.Package {
	if d.checked[dir] == nil {
		p := d.listed[dir]
		var parsed []*ast.File
		for _, name := range p.GoFiles {
			file, err := parser.ParseFile(d.files, filepath.Join(p.Dir, name), nil, parser.SkipObjectResolution)
			if err != nil {
				d.t.Fatal(err)
			}
			parsed = append(parsed, file)
		}
		config := types.Config{Importer: d, IgnoreFuncBodies: true, Error: func(error) {}}
		d.checked[dir], _ = config.Check(p.ImportPath, d.files, parsed, nil) // the missing packages cause errors
	}
	return d.checked[dir]
}

// ownMethods counts the methods of a type that this module declares, unlike those of an embedded Unstructured.
func ownMethods(t types.Type) (n int) {
	for method := range types.NewMethodSet(types.NewPointer(t)).Methods() {
		if declared := method.Obj().Pkg(); declared != nil && strings.HasPrefix(declared.Path(), simPath) {
			n++
		}
	}
	return n
}
