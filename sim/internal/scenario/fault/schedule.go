package fault

import (
	"encoding/json"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// A Schedule lists the faults of one run, at most one per decision point. Its YAML and JSON form is
// that of a scenario's schedule section.
type Schedule []engine.Fault

// MarshalYAML implements yaml.Marshaler.
func (s Schedule) MarshalYAML() (any, error) {
	list := &yaml.Node{Kind: yaml.SequenceNode}
	for _, f := range s {
		list.Content = append(list.Content, fieldsOf(f).Write())
	}
	return list, nil
}

// MarshalJSON implements json.Marshaler.
func (s Schedule) MarshalJSON() ([]byte, error) {
	list := make([]map[string]any, len(s))
	for i, f := range s {
		list[i] = map[string]any{}
		for _, field := range fieldsOf(f) {
			if value, there := field.Write(); there {
				list[i][field.Name] = value
			}
		}
	}
	return json.Marshal(list)
}

// UnmarshalJSON implements json.Unmarshaler. It uses the YAML reader, since JSON is valid YAML.
func (s *Schedule) UnmarshalJSON(text []byte) error {
	var list yaml.Node
	if err := yaml.Unmarshal(text, &list); err != nil {
		return err
	}
	r := &syntax.Reader{Scope: syntax.NewScope(syntax.Catalog{})}
	r.FrontEnds, r.Leases.Broken = 2, true // without a scenario to validate against, accept the faults "stale" and "steal" unconditionally
	*s = Schedule{}
	r.ReadList(list.Content[0], "schedule", func(n *yaml.Node) {
		var f engine.Fault
		r.Read(n, Entry(r, &f))
		*s = append(*s, f)
	})
	return r.Finish("schedule")
}
