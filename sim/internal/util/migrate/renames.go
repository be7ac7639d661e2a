package migrate

import (
	"cmp"
	_ "embed"
	"strings"
	"sync"

	"go.yaml.in/yaml/v3"
)

// Renames maps the names of an earlier release to the current ones.
type Renames struct {
	// Controllers maps old names of controller types to current ones.
	Controllers map[string]string
	// Kinds maps old names of kinds to their current names in the catalog. It may also resolve a
	// name that has become ambiguous, provided that all kinds of that name appear in it.
	Kinds map[string]string
	// Folders maps old directories of built-in scenarios and fixtures to current ones.
	Folders map[string]string
	// Scenarios maps old paths of renamed built-in scenarios to current ones: "FOLDER/NAME.yaml".
	Scenarios map[string]string
	// Defaults are fields that the earlier release did not require. The loader adds them to the
	// objects of a scenario that uses an earlier controller type or kind.
	Defaults []Default
}

// A Default is the value of a field in objects that do not set it.
type Default struct {
	Kind  string // the name of the objects' kind in the catalog
	Field string // a path such as "status.phase"
	Value any    // decoded JSON
}

// Path returns the current path of a built-in scenario, fixture or directory. The Deprecation is
// zero if the path did not change.
func (r *Renames) Path(old string) (string, Deprecation) {
	if current, ok := r.Scenarios[old]; ok {
		return current, Deprecation{What: "scenario", Old: old, New: current}
	}
	dir, _, _ := strings.Cut(old, "/")
	if current, ok := r.Folders[dir]; ok {
		return current + old[len(dir):], Deprecation{What: "directory", Old: dir, New: current}
	}
	return old, Deprecation{}
}

//go:embed names.yaml
var namesOfPacks string

// RenamesOfPacks returns the earlier names for the contents of the built-in packs. Callers must not modify them.
var RenamesOfPacks = sync.OnceValue(func() *Renames {
	var r Renames
	decoder := yaml.NewDecoder(strings.NewReader(namesOfPacks))
	decoder.KnownFields(true)
	if err := decoder.Decode(&r); err != nil {
		panic("reading names.yaml: " + err.Error())
	}
	return &r
})

// Topic returns the current name of a controller type, kind, fixture or family that a user asks about.
func Topic(word string) string {
	if word == "stand-in" || word == "stand-ins" {
		return "fakes"
	}
	renames := RenamesOfPacks()
	fixture, _ := renames.Path(word)
	return cmp.Or(renames.Controllers[word], renames.Kinds[word], fixture)
}
