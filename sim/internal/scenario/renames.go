package scenario

import (
	"errors"
	"io/fs"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/event"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// acceptOldTypes makes the field with a controller's type accept the names of an earlier release.
func (d *document) acceptOldTypes(f syntax.Field) syntax.Field {
	read := f.Read
	f.Read = func(n *yaml.Node) {
		current := *n
		_, isKnown := d.Catalog.Controllers[n.Value]
		current.Value = d.Old.ControllerType(n.Value, isKnown)
		read(&current)
	}
	return f
}

// currentFixture returns the current name of a fixture.
func (l *loader) currentFixture(name syntax.Name) syntax.Name {
	if l.fixtures != nil {
		name.Text = l.Old.Fixture(name.Text, func(name string) bool {
			_, err := fs.Stat(l.fixtures, name+".yaml")
			return !errors.Is(err, fs.ErrNotExist)
		})
	}
	return name
}

// addDefaults adds fields that an earlier release did not require to the objects of a scenario
// written for that release.
func (l *loader) addDefaults(s *Scenario) {
	for _, o := range s.Given.Objects {
		l.Old.AddDefaults(o.Kind, o.Content)
	}
	for _, e := range s.Timeline {
		if apply, ok := e.Do.(*event.Apply); ok {
			l.Old.AddDefaults(apply.Object.Kind, apply.Object.Content)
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
