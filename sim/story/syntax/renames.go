package syntax

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/story/expr"
)

// Renames maps the names of an earlier release to the current ones, so that files written for
// that release still load. A name is translated only where it has no current meaning.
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
	Kind  string // the name of the objects' kind in the Catalog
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

// A Deprecation records the use of a name of an earlier release, or of a Default.
type Deprecation struct {
	What     string // the category of the old name, such as "controller type"; for a Default, the kind
	Old, New string // for a Default, Old is empty and New is the field
}

func (d Deprecation) String() string {
	if d.Old == "" {
		return fmt.Sprintf("a %s now needs %s (a default was added)", d.What, d.New)
	}
	return fmt.Sprintf("%s %q is now %q", d.What, d.Old, d.New)
}

// DeprecationNote returns one note that lists each deprecation once, or "" if there are none.
func DeprecationNote(all []Deprecation) string {
	if len(all) == 0 {
		return ""
	}
	sorted := slices.SortedFunc(slices.Values(all), func(a, b Deprecation) int {
		return cmp.Or(cmp.Compare(b.Old, a.Old), cmp.Compare(a.What, b.What), cmp.Compare(a.New, b.New))
	})
	var b strings.Builder
	b.WriteString("note: these deprecated names still work; see docs/upgrading.md:\n")
	for _, d := range slices.Compact(sorted) {
		fmt.Fprintf(&b, "  %s\n", d)
	}
	return b.String()
}

// Deprecate records a deprecation in s.Deprecations, unless it is already there.
func (s *Scope) Deprecate(d Deprecation) {
	if !slices.Contains(s.Deprecations, d) {
		s.Deprecations = append(s.Deprecations, d)
	}
}

// ControllerType returns the current name of a controller type.
func (s *Scope) ControllerType(name string) string {
	current, renamed := s.Catalog.Renames.Controllers[name]
	if !renamed {
		return name
	}
	s.Outdated = true
	if _, known := s.Catalog.Controllers[name]; known {
		return name
	}
	s.Deprecate(Deprecation{What: "controller type", Old: name, New: current})
	return current
}

// renamedKind returns the kind that name meant in the earlier release, or "". matches are the kinds
// that currently have this name. If one of them did not exist in that release, the name stays
// ambiguous.
func (s *Scope) renamedKind(name string, matches []expr.Kind) string {
	kinds := s.Catalog.Renames.Kinds
	known := slices.Collect(maps.Values(kinds))
	current := s.Catalog.Kind(kinds[name])
	if len(matches) == 1 || current.Name == "" || slices.ContainsFunc(matches, func(k expr.Kind) bool { return !slices.Contains(known, k.Name) }) {
		return ""
	}
	s.Outdated = s.Outdated || len(matches) == 0
	s.Deprecate(Deprecation{What: "kind", Old: name, New: current.Full()})
	return current.Name
}
