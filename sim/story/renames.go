package story

import (
	"errors"
	"io/fs"
	"strings"

	"go.yaml.in/yaml/v3"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/vmreplay/vmreplay/sim/story/event"
	"github.com/vmreplay/vmreplay/sim/story/syntax"
)

// Deprecation records the use of a name of an earlier release.
type Deprecation = syntax.Deprecation

// acceptOldTypes makes the field with a controller's type accept the names of an earlier release.
func (d *document) acceptOldTypes(f syntax.Field) syntax.Field {
	read := f.Read
	f.Read = func(n *yaml.Node) {
		current := *n
		current.Value = d.ControllerType(n.Value)
		read(&current)
	}
	return f
}

// currentFixture returns the current name of a fixture. A fixture that exists under the given
// name, such as the user's own copy, keeps that name.
func (l *loader) currentFixture(name syntax.Name) syntax.Name {
	current, deprecation := l.Catalog.Renames.Path(name.Text)
	if current == name.Text || l.fixtures == nil {
		return name
	}
	if _, err := fs.Stat(l.fixtures, name.Text+".yaml"); !errors.Is(err, fs.ErrNotExist) {
		return name
	}
	if _, err := fs.Stat(l.fixtures, current+".yaml"); err != nil {
		return name
	}
	l.Deprecate(deprecation)
	return syntax.Name{Text: current, Pos: name.Pos}
}

// addDefaults adds fields that an earlier release did not require to the objects of a scenario
// written for that release.
func (l *loader) addDefaults(s *Scenario) {
	if !l.Outdated {
		return
	}
	for i := range s.Given.Objects {
		l.addDefaultsTo(&s.Given.Objects[i])
	}
	for _, e := range s.Timeline {
		if apply, ok := e.Do.(*event.Apply); ok {
			l.addDefaultsTo(apply.Object)
		}
	}
}

func (l *loader) addDefaultsTo(o *Object) {
	for _, d := range l.Catalog.Renames.Defaults {
		if d.Kind != o.Kind {
			continue
		}
		path := strings.Split(d.Field, ".")
		if _, set, _ := unstructured.NestedFieldNoCopy(o.Content, path...); set {
			continue
		}
		// This fails if a parent is not a mapping, which the API server reports with its position.
		if unstructured.SetNestedField(o.Content, d.Value, path...) == nil {
			l.Deprecate(Deprecation{What: d.Kind, New: d.Field})
		}
	}
}

// renamed returns the built-in scenarios that a path of an earlier release refers to. The path
// may be a pattern: a shell passes that on unexpanded, because the directory no longer exists.
func (l Library) renamed(old string) ([]Source, error) {
	if l.Renames == nil {
		return nil, nil
	}
	current, deprecation := l.Renames.Path(old)
	if current == old {
		return nil, nil
	}
	matches, _ := fs.Glob(l.Scenarios, current) // the caller reports a malformed pattern as a missing file
	var all []Source
	for _, name := range matches {
		sources, err := l.builtIn(name)
		if err != nil {
			return nil, err
		}
		all = append(all, sources...)
	}
	for i := range all {
		all[i].deprecation = deprecation
	}
	return all, nil
}
