package reach

import (
	"errors"
	"maps"
	"reflect"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator"
	"github.com/vmreplay/vmreplay/sim/internal/util/yamledit"
)

// sections are the parts of a scenario that given.operator adds to.
type sections struct {
	Kind        string
	Given       map[string]any
	Controllers []map[string]any
	Timeline    []map[string]any
}

// withoutSetup returns a generated scenario with given.operator in the place of all that the setup of its kind has. The sample stays
// written out, so that an edit of the repository's sample does not change the test.
func withoutSetup(scenario, setup []byte, stubs discover.StubEntries, installed int) (*yamledit.Document, error) {
	var own, usual sections
	doc, err := yamledit.Parse(scenario)
	if err := errors.Join(err, own.read(scenario), usual.read(setup)); err != nil {
		return nil, err
	}
	given := own.givenBeyond(&usual, stubs)
	if without := own.lacks(&usual, installed); len(without) > 0 {
		given["without"] = without
	}
	yamledit.Set(doc.Root, "given", given, "")
	yamledit.Set(doc.Root, "timeline", beyond(own.Timeline, usual.Timeline), "")
	controllers := beyond(own.Controllers, usual.Controllers)
	for _, c := range controllers { // an entry without these is merged with that of the setup
		delete(c, "type")
		delete(c, "tree")
	}
	yamledit.Delete(doc.Root, "controllers")
	yamledit.Append(doc.Root, "controllers", controllers, "timeline")
	return doc, nil
}

// read keeps whole numbers as such, which a decoder of JSON would not.
func (s *sections) read(text []byte) error {
	doc, err := yamledit.Parse(text)
	if err != nil {
		return err
	}
	return doc.Root.Decode(s)
}

func (s *sections) givenBeyond(usual *sections, stubs discover.StubEntries) map[string]any {
	given := map[string]any{"operator": usual.Kind}
	for key, value := range s.Given {
		switch v := value.(type) {
		case []any:
			others, _ := usual.Given[key].([]any)
			if rest := beyond(v, slices.Concat(others, stubs[key])); len(rest) > 0 && key != "crds" && key != "fixtures" {
				given[key] = rest
			}
		case map[string]any:
			others, _ := usual.Given[key].(map[string]any)
			maps.DeleteFunc(v, func(name string, inner any) bool {
				return name == simulator.SkipPollsSetting || reflect.DeepEqual(inner, others[name])
			})
			if len(v) > 0 {
				given[key] = v
			}
		}
	}
	return given
}

// lacks names the objects of a setup that the scenario withholds, changes or creates at another time. The first objects of a setup
// are the installed ones, which the scenario has as a fixture.
func (s *sections) lacks(usual *sections, installed int) (names []string) {
	own, _ := s.Given["objects"].([]any)
	objects, _ := usual.Given["objects"].([]any)
	objects = beyond(objects[installed:], own)
	for _, event := range beyond(usual.Timeline, s.Timeline) {
		objects = append(objects, event["apply"])
	}
	for _, object := range objects {
		content, _ := object.(map[string]any)
		names = append(names, jsonobj.KindOf(content)+"/"+jsonobj.String(content, "metadata", "name"))
	}
	return names
}

// beyond returns the items that others lacks.
func beyond[T any](items, others []T) []T {
	known := map[string]bool{}
	for _, other := range others {
		known[jsonobj.Format(other)] = true
	}
	return slices.DeleteFunc(slices.Clone(items), func(item T) bool { return known[jsonobj.Format(item)] })
}
