package migrate

import (
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// A Translator gives the old names in one scenario and its fixtures their current ones. It translates a name only where
// that has no current meaning.
type Translator struct {
	Renames Renames
	// Deprecations lists each translation once.
	Deprecations []Deprecation

	isOutdated bool // the scenario has a controller type or kind that only an earlier release had
}

func (t *Translator) record(d Deprecation) {
	if !slices.Contains(t.Deprecations, d) {
		t.Deprecations = append(t.Deprecations, d)
	}
}

// ControllerType returns the current name of a controller type. isKnown says whether the catalog has the given name.
func (t *Translator) ControllerType(name string, isKnown bool) string {
	current, isRenamed := t.Renames.Controllers[name]
	t.isOutdated = t.isOutdated || isRenamed
	if !isRenamed || isKnown {
		return name
	}
	t.record(Deprecation{What: "controller type", Old: name, New: current})
	return current
}

// Kind returns the catalog's name for the kind that name meant in the earlier release, or "". matches are the kinds that
// now have this name. If one of them did not exist in that release, the name stays ambiguous. withGroup returns the name of
// a kind with its group, or "" if the catalog lacks the kind.
func (t *Translator) Kind(name string, matches []string, withGroup func(kind string) string) string {
	current, isRenamed := t.Renames.Kinds[name]
	if !isRenamed || len(matches) == 1 || withGroup(current) == "" {
		return ""
	}
	released := slices.Collect(maps.Values(t.Renames.Kinds))
	if slices.ContainsFunc(matches, func(kind string) bool { return !slices.Contains(released, kind) }) {
		return ""
	}
	t.isOutdated = t.isOutdated || len(matches) == 0
	t.record(Deprecation{What: "kind", Old: name, New: withGroup(current)})
	return current
}

// Fixture returns the current name of a fixture. A fixture that exists under the given name, such as the user's own copy,
// keeps that name.
func (t *Translator) Fixture(name string, exists func(name string) bool) string {
	current, deprecation := t.Renames.Path(name)
	if current == name || exists(name) || !exists(current) {
		return name
	}
	t.record(deprecation)
	return current
}

// AddDefaults adds the fields that an earlier release did not require to an object, if the scenario was written for that
// release. Call it after all names are translated.
func (t *Translator) AddDefaults(kind string, object map[string]any) {
	for _, d := range t.Renames.Defaults {
		if !t.isOutdated || d.Kind != kind {
			continue
		}
		path := strings.Split(d.Field, ".")
		if _, isSet, _ := unstructured.NestedFieldNoCopy(object, path...); isSet {
			continue
		}
		// This fails if a parent is not a mapping, which the API server reports with its position.
		if unstructured.SetNestedField(object, d.Value, path...) == nil {
			t.record(Deprecation{What: d.Kind, New: d.Field})
		}
	}
}
