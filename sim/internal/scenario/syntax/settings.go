package syntax

import (
	"maps"
	"slices"

	"go.yaml.in/yaml/v3"
)

// Settings returns the field that overrides defaults of the simulated cluster components and the
// API server.
func (r *Reader) Settings(to *map[string]string) Field {
	keys := slices.Collect(maps.Keys(r.Catalog.Settings))
	return Field{
		Name: "settings", About: "overrides defaults of the fakes and the API server", Type: "a mapping",
		Schema: func() Schema {
			anyScalar := Schema{"type": []string{"string", "number", "boolean"}}
			return MapOf(keys, anyScalar)
		},
		Read: func(n *yaml.Node) {
			pairs, _ := r.ReadPairs(n, "settings", "a mapping")
			if *to == nil {
				*to = map[string]string{}
			}
			for _, p := range pairs {
				if key := r.NameOf(p); r.IsOneOf(key, "setting", keys) {
					(*to)[key.Text] = p.Value.Value // the raw text, whatever its YAML type
					r.checkSetting(key.Text, p.Value)
				}
			}
		},
	}
}

func (r *Reader) checkSetting(key string, value *yaml.Node) {
	if value.Kind != yaml.ScalarNode || value.ShortTag() == "!!null" {
		r.Errorf(r.Pos(value), "setting %q: expected a value, found %s", key, Describe(value))
	} else if right := r.Catalog.Settings[key]; right != nil {
		if err := right(value.Value); err != nil {
			r.Errorf(r.Pos(value), "setting %q: %v", key, err)
		}
	}
}
