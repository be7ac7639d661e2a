package history

import (
	"cmp"
	"maps"
	"slices"

	"sigs.k8s.io/yaml"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator"
)

// SetupYAML returns what given.operator adds to a scenario for a kind: all of the sample's creation but the sample's own
// event and the checks. sample is nil if the kind has none.
func SetupYAML(o *discover.Operator, kind string, sample *discover.Sample) ([]byte, error) {
	s, script := &Scenario{Operator: o, Sample: cmp.Or(sample, &discover.Sample{})}, &action.Script{}
	given := s.given(script)
	delete(given, "fixtures")
	delete(given, "crds")
	for _, keyword := range []string{"systems", "applications", "exec", "logs"} {
		if stubs := o.Stubs[keyword]; len(stubs) > 0 {
			given[keyword] = optional(stubs)
		}
	}
	var installed []any
	for _, object := range o.InitialObjects() {
		installed = append(installed, object.Object)
	}
	foreign, _ := given["objects"].([]any)
	given["objects"] = slices.Concat(installed, foreign)
	if rbac, has := given["rbac"].(map[string]any); has {
		delete(rbac, "allow") // a permission that the roles have lost must fail the test
	}
	settings := s.settings()
	delete(settings, simulator.SkipPollsSetting) // a written check may depend on punctual timers
	for key := range o.ProjectSettings {
		delete(settings, key)
	}
	given["settings"] = settings
	setup := map[string]any{
		"kind": kind, "repository": o.Dir, "given": given, "controllers": s.controllers(), "timeline": slices.Concat(s.relatedEvents(script)),
	}
	if sample != nil {
		setup["sample"] = sample.Manifest()
	}
	return yaml.Marshal(setup)
}

// optional returns a copy of guessed stubs, or of their routes, that a scenario need not use.
func optional(stubs []any) (all []any) {
	for _, stub := range stubs {
		fields, isMapping := stub.(map[string]any)
		if !isMapping { // loading reports it
			all = append(all, stub)
			continue
		}
		fields = maps.Clone(fields)
		if routes, has := fields["routes"].([]any); has {
			fields["routes"] = optional(routes)
		} else {
			fields["optional"] = true
		}
		all = append(all, fields)
	}
	return all
}
