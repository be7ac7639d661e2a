package oracle

import (
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/delta"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/internal/state"
	"github.com/vmreplay/vmreplay/sim/internal/util/jsonobj"
)

var _ = register(oracle{
	name:      "pod-settings-arrive",
	order:     170,
	holds:     "every pod gets the tolerations and the pull secrets of its object",
	fails:     "a setting of the spec does not reach every pod:",
	suspects:  (*judge).lackingSettings,
	describe:  describeLackingSetting,
	suitsCron: true,
	plan:      planPodSettings,
	traits:    Traits{Harm: Drift},
})

// podSettings are the lists of a pod's spec that describe the cluster rather than the application. If the nodes have a taint,
// or the registry needs a password, a pod without such a list does not start.
var podSettings = []string{"imagePullSecrets", "tolerations"}

// lackingSetting is the change of a pod or a workload that lacks such a list.
const lackingSetting Change = "lacking-setting"

// lackingSettings returns the pods and workloads that lack a setting which a spec has at its top level, and which another
// workload of the same object has. If the schema has the setting a second time, that one may be meant for them.
func (j *judge) lackingSettings() (all []state.Diff, _ simrun.Reason) {
	if len(j.history.edits)+len(j.history.disturbances) > 0 { // a pod may be older than the setting
		return nil, ""
	}
	for _, m := range j.specs() {
		family := descendants(j.end, j.end.Objects[m.ref])
		for _, name := range podSettings {
			wanted := jsonobj.Items(m.final, "spec", name)
			if len(wanted) == 0 || countProperties(j.schemaOf(m.final), name) > 1 {
				continue
			}
			workloads := slices.DeleteFunc(slices.Clone(family), func(o *state.Object) bool {
				spec, _ := podSpecOf(o.Content())
				return spec == nil || o.Creator() != state.ByOperator
			})
			lacking := slices.DeleteFunc(slices.Clone(workloads), func(o *state.Object) bool { return j.hasSetting(o, name, wanted[0]) })
			if len(lacking) == len(workloads) {
				continue
			}
			for _, o := range lacking {
				_, path := podSpecOf(o.Content())
				all = append(all, breach(o, path+"."+name, lackingSetting, "spec."+name, nameOf(m.ref)))
			}
		}
	}
	return all, ""
}

// podSpecOf returns the spec of the pods that an object stands for, and its path. The spec is nil for other objects.
func podSpecOf(content map[string]any) (_ map[string]any, path string) {
	for _, keys := range [][]string{{"spec"}, {"spec", "template", "spec"}, {"spec", "jobTemplate", "spec", "template", "spec"}} {
		if spec := jsonobj.Map(content, keys...); spec["containers"] != nil && !state.IsCustom(content) {
			return spec, delta.PathOf(keys...).String()
		}
	}
	return nil, ""
}

// hasSetting reports whether the pods of a workload get an item of a setting: from their spec, from their ServiceAccount,
// or through a toleration of every taint.
func (j *judge) hasSetting(workload *state.Object, name string, item map[string]any) bool {
	spec, _ := podSpecOf(workload.Content())
	items := jsonobj.Items(spec, name)
	for _, o := range j.end.Sorted() {
		if o.Ref.Kind == "ServiceAccount" && o.Ref.Namespace == workload.Ref.Namespace && o.Ref.Name == spec["serviceAccountName"] {
			items = append(items, jsonobj.Items(o.Content(), name)...)
		}
	}
	return slices.ContainsFunc(items, func(own map[string]any) bool {
		return own["name"] == item["name"] && own["key"] == item["key"] || own["operator"] == "Exists" && own["key"] == nil
	})
}

// countProperties returns how often a schema has a property, at any depth.
func countProperties(schema map[string]any, name string) (n int) {
	for key, value := range schema {
		if inner, isMap := value.(map[string]any); isMap {
			if n += countProperties(inner, name); key == "properties" && inner[name] != nil {
				n++
			}
		}
	}
	return n
}

func describeLackingSetting(d Difference) Breach {
	return Breach{
		Mistake: kindOf(d.Object) + " " + state.Role(d.Object.Name),
		Affects: fmt.Sprint(d.Expected),
		Title:   fmt.Sprintf("%v of %v does not reach %s", d.Expected, d.Found, nameOf(d.Object)),
		Effect:  fmt.Sprintf("other pods of %v get %v, but %s lacks it, and so cannot run where they do", d.Found, d.Expected, nameOf(d.Object)),
		Remedy:  fmt.Sprintf("copy %v into every pod that the operator creates", d.Expected),
		Evident: true,
		Culprit: Creator,
	}
}

// planPodSettings sets the settings in each world in which the operator creates a further workload beside another.
func planPodSettings(p *Pass) {
	var changes []delta.Change
	for _, name := range podSettings {
		if f := p.FieldAt("spec." + name); f != nil && len(f.Path) == 2 && len(f.Values) > 0 {
			changes = append(changes, f.Values[0])
		}
	}
	seen := map[string]bool{}
	p.OnWorld(func(w *World) {
		var roles []string
		for _, o := range w.End.Children() {
			if spec, _ := podSpecOf(o.Content()); spec != nil {
				roles = append(roles, o.Ref.Kind+" "+state.Role(o.Ref.Name))
			}
		}
		if len(changes) == 0 || len(w.Steps) > 0 || len(roles) < 2 || !slices.ContainsFunc(roles, func(role string) bool { return !seen[role] }) {
			return
		}
		for _, role := range roles {
			seen[role] = true
		}
		p.Queue(history.Inputs, w.From(slices.Concat(w.Initial, changes)...))
	})
}
