package history

import (
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/history/values"
	events "github.com/vmreplay/vmreplay/sim/internal/scenario/event"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
)

// maxSubjects bounds the objects of a scenario whose histories are varied.
const maxSubjects = 3

// Subjects returns the objects whose histories are worth varying: objects that the user creates, that last
// until the end of run, and whose kinds the controllers request. If some are custom resources, Subjects
// returns only those. Objects that the timeline creates come first.
func (v *Variations) Subjects(run *engine.Trace) (all []*action.Subject) {
	var manifests []map[string]any
	common := action.Target{Settled: v.Scenario.Until}
	for _, e := range v.Scenario.Timeline {
		if apply, ok := e.Do.(*events.Apply); ok {
			manifests = append(manifests, apply.Object.Content)
		}
		common.TakenNames = append(common.TakenNames, e.Name)
	}
	for _, o := range v.Scenario.Given.Objects {
		manifests = append(manifests, o.Content)
	}
	for _, c := range v.Scenario.Controllers {
		common.Processes = append(common.Processes, c.Name)
	}
	corpus, resources := values.CorpusOf(manifests), v.Scenario.Simulator().Resources()
	for _, manifest := range manifests {
		object := unstructured.Unstructured{Object: manifest}
		i := slices.IndexFunc(resources, func(r apiserver.Resource) bool {
			return r.Kind == object.GetKind() && r.Group == object.GroupVersionKind().Group && !r.Internal
		})
		if i < 0 || len(object.GetOwnerReferences()) > 0 || slices.ContainsFunc(all, func(s *action.Subject) bool { return s.Kind() == object.GetKind() }) {
			continue
		}
		s := &action.Subject{Target: common}
		created, lasts := lifeOf(manifest, run)
		if !lasts || !requests(&s.Target, object.GetKind(), run) {
			continue
		}
		kind := values.KindOf(manifest, resources...)
		s.Manifest, s.Created, s.Valid = manifest, created, kind.Valid
		s.Resource = strings.TrimSuffix(resources[i].Plural+"."+resources[i].Group, ".")
		s.Fields, s.Skipped = kind.Fields(manifest, corpus)
		all = append(all, s)
	}
	builtin := func(s *action.Subject) bool {
		group := (&unstructured.Unstructured{Object: s.Manifest}).GroupVersionKind().Group
		return !strings.Contains(group, ".") || strings.HasSuffix(group, ".k8s.io")
	}
	if custom := slices.DeleteFunc(slices.Clone(all), builtin); len(custom) > 0 {
		all = custom
	}
	return all[:min(len(all), maxSubjects)]
}

// lifeOf returns when an object is created in a run, and whether it is never deleted.
func lifeOf(manifest map[string]any, run *engine.Trace) (created time.Duration, lasts bool) {
	for i := range run.Steps {
		for _, c := range run.Steps[i].Changes {
			if state.BareKind(c.Ref.Kind) != jsonobj.KindOf(manifest) || c.Ref.Key() != jsonobj.KeyOf(manifest) {
				continue
			}
			if c.After == nil {
				return 0, false
			}
			if c.Before == nil {
				created = run.Steps[i].At
			}
		}
	}
	return created, true
}

// requests reports whether one of the target's processes requests a kind.
func requests(t *action.Target, kind string, run *engine.Trace) bool {
	return slices.ContainsFunc(run.Steps, func(step engine.Step) bool {
		return state.BareKind(step.Point.Kind) == kind && slices.Contains(t.Processes, step.Point.Process)
	})
}
