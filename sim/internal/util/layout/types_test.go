package layout

import (
	"errors"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// vocabularies lists the packages and folders that name their types after Kubernetes, a product or the scenario language. An
// event and an action may both be a Restart.
var vocabularies = []string{
	"internal/cluster", "internal/packs", "internal/finding/report", "internal/build/checkout", "internal/build/project",
	"internal/scenario/check", "internal/scenario/event", "internal/scenario/expr", "internal/scenario/fault", "internal/scenario/syntax",
}

// hasOwnVocabulary reports whether the rules for types spare a package.
func hasOwnVocabulary(dir string) bool {
	return dir == "internal/engine" || dir == "internal/scenario" || isWithin(dir, vocabularies...)
}

// isAboveTheRooms reports whether a package wires the rooms together.
func isAboveTheRooms(dir string) bool { return isWithin(dir, "cmd/vmreplay/internal/command") }

// A search for the name of a type must find one concept. Options is exempt, because by Go's convention it always holds
// the settings of its own package. The agent can share no type with the other folders, so its names count separately.
func TestTypeNamesAreUnique(t *testing.T) {
	d := declarations{t: t, files: token.NewFileSet(), listed: listPackages(t), checked: map[string]*types.Package{}}
	declaredIn := map[string][]string{}
	for _, dir := range slices.Sorted(maps.Keys(d.listed)) {
		if rankOf(dir) < 0 && !isAboveTheRooms(dir) || hasOwnVocabulary(dir) {
			continue
		}
		scope := d.of(dir).Scope()
		for _, name := range scope.Names() {
			if named, is := scope.Lookup(name).(*types.TypeName); is && named.Exported() && !named.IsAlias() {
				if name != "Options" && rankOf(dir) == slices.Index(rooms, "agent") {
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
		if rankOf(dir) <= slices.Index(rooms, "scenario") && !isAboveTheRooms(dir) || hasOwnVocabulary(dir) {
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
