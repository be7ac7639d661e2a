package workload

import (
	"encoding/base64"
	"fmt"
	"maps"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/discover"
)

// An event is one entry of a scenario's timeline.
type event = map[string]any

// actionAt is the virtual time of the scenario's Action. Objects that must be created after the
// sample are created then too.
const actionAt = "2m"

// times are the virtual times of a scenario's first events, and its length.
type times struct {
	related     string // when the sample's related objects are created
	inNamespace string // when related objects are created whose namespace the operator must create first
	sample      string
	dependents  string // when the related objects that refer to the sample are created
	until       string
}

// preloaded reports whether the sample exists before the operator starts.
func (s *Scenario) preloaded() bool { return s.Previous != nil && !s.Previous.HadWebhooks }

func (s *Scenario) times() times {
	at := times{related: "20s", inNamespace: "25s", sample: "30s", dependents: "31s", until: "5m"}
	if s.Slow { // each request of the operator's startup takes a second, and its webhooks are down until it is done
		at = times{related: "80s", inNamespace: "88s", sample: "96s", dependents: "104s", until: "8m"}
	}
	if s.preloaded() {
		at.related, at.inNamespace, at.dependents = "0s", "5s", "5s"
	}
	return at
}

// initialSample returns the sample as it is first created.
func (s *Scenario) initialSample() map[string]any {
	sample := s.Sample.Manifest()
	if s.Previous != nil {
		sample["spec"] = s.Previous.Spec
	}
	return sample
}

func (s *Scenario) timeline() []event {
	timeline, dependents := s.relatedEvents()
	if !s.preloaded() {
		timeline = append(timeline, event{"name": "created", "at": s.times().sample, "apply": s.initialSample()})
	}
	return slices.Concat(timeline, dependents, s.actionEvents())
}

// relatedEvents returns the timeline events that create the sample's related objects. dependents
// create the objects that refer to the sample while the sample does not refer to them; others
// create the rest.
func (s *Scenario) relatedEvents() (others, dependents []event) {
	at := s.times()
	for _, other := range s.Sample.Related {
		namespace := other.NamespaceOrDefault()
		e := event{"at": at.related, "apply": other.Manifest()}
		if !other.Cluster && slices.ContainsFunc(s.Sample.Related, func(o discover.Object) bool { return o.CreatesNamespace(namespace) }) {
			e["at"] = at.inNamespace
		}
		switch referenced := s.Sample.RefersTo(other); {
		case s.SampleFirst && referenced || s.Sample.CreatesNamespace(namespace):
			e["at"] = actionAt
		case !referenced && other.RefersTo(s.Sample.Object):
			e["at"] = at.dependents
			dependents = append(dependents, e)
			continue
		}
		others = append(others, e)
	}
	return others, dependents
}

func (s *Scenario) actionEvents() []event {
	deletion := event{"name": "deleted", "at": actionAt, "delete": target(&s.Sample.Object)}
	switch s.Action {
	case Restart:
		return []event{{"name": "restarted", "at": actionAt, "restart": s.Sample.Process()}}
	case ChangeReference:
		return s.referenceChange()
	case Delete:
		return []event{deletion}
	case Recreate:
		const marker = "deletion-began" // distinguishes "deleted" from "not created yet"
		return []event{
			{"at": actionAt, "apply": map[string]any{"apiVersion": "v1", "kind": "ConfigMap", "metadata": map[string]any{"name": marker, "namespace": "default"}}},
			deletion,
			{
				"name": "again", "when": fmt.Sprintf("%s == null && configmap(%q) != null", s.sampleExpression(), "default/"+marker),
				"after": "10ms", "apply": s.Sample.Manifest(),
			},
		}
	case Upgrade:
		return []event{{"name": "upgraded", "at": actionAt, "patch": mergePatch(&s.Sample.Object, "spec", s.Sample.Previous.Patch)}}
	case Edit:
		return []event{{"name": "changed", "at": actionAt, "patch": mergePatch(&s.Sample.Object, "spec", map[string]any{s.edit.field: s.edit.value})}}
	}
	return nil
}

// referenceChange returns the event that changes one key of a referenced Secret or ConfigMap, like a
// password rotation. It is timed from the creation of the sample, which a fault may delay.
func (s *Scenario) referenceChange() []event {
	other := referencedData(s.Sample)
	if other == nil {
		return nil
	}
	data, _ := other.Object["data"].(map[string]any)
	value := "changed"
	if other.GetKind() == "Secret" {
		value = base64.StdEncoding.EncodeToString([]byte(value))
	}
	return []event{{
		"name": "changed", "when": s.sampleExpression() + " != null", "after": "90s",
		"patch": mergePatch(other, "data", map[string]any{slices.Min(slices.Collect(maps.Keys(data))): value}),
	}}
}

// referencedData returns the first Secret or ConfigMap with data that the sample refers to, or nil.
func referencedData(s *discover.Sample) *discover.Object {
	i := slices.IndexFunc(s.Related, func(o discover.Object) bool {
		data, _ := o.Object["data"].(map[string]any)
		return len(data) > 0 && s.RefersTo(o)
	})
	if i < 0 {
		return nil
	}
	return &s.Related[i]
}

// sampleExpression returns the scenario expression that evaluates to the sample.
func (s *Scenario) sampleExpression() string {
	return fmt.Sprintf("object(%q, %q)", s.crd.GetName(), key(&s.Sample.Object))
}

// target returns the fields by which an event identifies an object.
func target(o *discover.Object) map[string]any {
	return map[string]any{"apiVersion": o.GetAPIVersion(), "kind": o.GetKind(), "name": key(o)}
}

// mergePatch returns the value of a patch event that merges content into a top-level field.
func mergePatch(o *discover.Object, field string, content map[string]any) map[string]any {
	patch := target(o)
	patch["merge"] = map[string]any{field: content}
	return patch
}

func key(o *discover.Object) string {
	if o.Cluster {
		return o.GetName()
	}
	return o.NamespaceOrDefault() + "/" + o.GetName()
}
