package history

import (
	"reflect"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/history/values"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// target returns the scenario's sample as the target of its history.
func (s *Scenario) target() *action.Target {
	t := &action.Target{Manifest: s.initialSample(), Resource: s.crd.GetName(), Processes: []string{s.Sample.Process()}}
	t.Settled, t.Dependencies = FirstAction, dependenciesOf(s.Sample)
	if !s.preloaded() {
		t.Created, _ = time.ParseDuration(s.times().sample)
		t.CreatedBy = createdEvent
	}
	for _, other := range s.Sample.Related {
		if data, _ := other.Object["data"].(map[string]any); len(data) > 0 && s.Sample.RefersTo(other) {
			t.References = append(t.References, other.Manifest())
		}
	}
	return t
}

// Script returns the script of the scenario's history.
func (s *Scenario) Script() *action.Script { return s.History.Script(s.target()) }

// Subject returns the scenario's sample with its fields, for which it takes values from corpus.
func (s *Scenario) Subject(corpus *values.Corpus) *action.Subject {
	subject := &action.Subject{Target: *s.target(), Movable: true}
	kind, err := values.NewKindSchema(s.crd.Object, s.Sample.GroupVersionKind().Version)
	if err != nil || s.Sample.Builtin {
		kind = values.KindOf(subject.Manifest)
	}
	subject.Valid = kind.Valid
	subject.Fields, subject.Skipped = kind.Fields(subject.Manifest, corpus)
	return subject
}

// With returns a copy of the scenario that has the generated history h, and no learned checks. The scenario
// must be one that only creates the sample: see OnlyCreates.
func (s *Scenario) With(h action.History) *Scenario {
	other := *s
	other.History = h
	other.Generated = true
	other.Checks = oracle.Checks{Skipped: s.Checks.Skipped}
	return &other
}

// Prefix returns the start of the names of all scenarios of the sample.
func (s *Scenario) Prefix() string { return namePrefix(s.Operator, s.Sample) }

// ChangesTo returns the changes that give the scenario's sample the spec of another, one for each field
// of the spec.
func (s *Scenario) ChangesTo(other *discover.Sample) (all []delta.FieldChange) {
	var manifests []map[string]any
	for _, related := range other.Related {
		if other.RefersTo(related) && !slices.ContainsFunc(s.Sample.Related, func(own objects.RepositoryObject) bool { return own.Ref() == related.Ref() }) {
			manifests = append(manifests, related.Manifest())
		}
	}
	own, _ := s.Sample.Manifest()["spec"].(map[string]any)
	theirs, _ := other.Manifest()["spec"].(map[string]any)
	for _, name := range jsonobj.KeysOfEither(own, theirs) {
		if value, has := theirs[name]; !reflect.DeepEqual(own[name], value) {
			all = append(all, delta.FieldChange{Path: delta.PathOf("spec", name), Value: value, Remove: !has, Objects: manifests})
		}
	}
	return all
}

// inNamespace returns a copy of the scenario whose sample is in another namespace.
func (s *Scenario) inNamespace(namespace string) *Scenario {
	moved, sample := *s, *s.Sample
	sample.RepositoryObject = copyOf([]objects.RepositoryObject{sample.RepositoryObject})[0]
	sample.Related, sample.Foreign = copyOf(sample.Related), copyOf(sample.Foreign)
	sample.MoveTo(namespace)
	moved.Sample = &sample
	return &moved
}

func copyOf(objects []objects.RepositoryObject) []objects.RepositoryObject {
	objects = slices.Clone(objects)
	for i := range objects {
		objects[i].Unstructured = *objects[i].DeepCopy()
	}
	return objects
}
