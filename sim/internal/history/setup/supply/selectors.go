package supply

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// maxSelectors is how many selectors one object enters or leaves, and maxNamespaces how many Namespaces do so.
const maxSelectors, maxNamespaces = 3, 2

// Relabellings returns the changes of labels by which the objects of others enter or leave a selector.
//
// A list request shows its selector. An operator may also get an object, such as the Namespace of another, and match the
// labels itself. Such an object is tried with the selectors of the specs and with the labels that the code looks up.
func (s *Vicinity) Relabellings(script *action.Script, run *run.Result) (all []action.Departure) {
	r := s.readingOf(run)
	end, inCode := r.ledger.End(), r.selectorsInCode(run)
	others := slices.DeleteFunc(r.inputs(script, run), func(in action.Input) bool { return in.IsChild || in.Kind() == "Node" })
	readsNamespaces := slices.ContainsFunc(r.reads, func(read diagnose.Read) bool { return read.Kind == "Namespace" })
	for _, in := range slices.Concat(others, r.namespaces(end, others)) {
		o := objectIn(end, in.Manifest)
		var selectors []string
		for _, read := range r.reads {
			selector := read.Selector
			if read.Selector = ""; !covers(&read, o) {
				continue
			}
			if selector != "" {
				selectors = slices.Insert(selectors, 0, selector)
			} else if in.Listed || in.Kind() == "Namespace" || !readsNamespaces { // an object that is asked for by name is rarely selected
				selectors = append(selectors, inCode...)
			}
		}
		var own []action.Departure
		for i, selector := range selectors {
			if len(own) == maxSelectors || slices.Contains(selectors[:i], selector) {
				continue
			}
			if d, ok := crossing(in, selector); ok && !r.writesAnyLabel(d) {
				own = append(own, d)
			}
		}
		all = append(all, own...)
	}
	return all
}

// objectIn returns the object of a manifest. A trace lacks the Namespaces that every cluster has, so the manifest stands in.
func objectIn(end state.Snapshot, manifest map[string]any) *state.Object {
	return cmp.Or(end.Holding(manifest), &state.Object{
		Ref: engine.ParseKey(jsonobj.KindOf(manifest), jsonobj.KeyOf(manifest)), Revisions: []*state.ObjectVersion{{Content: manifest, By: state.ByUser}},
	})
}

// namespaces returns some Namespaces that are no inputs: first those of the inputs and of the
// sample, then those in which the operator has created something, and then the default one.
func (r *reading) namespaces(end state.Snapshot, inputs []action.Input) (all []action.Input) {
	var names []string
	for _, in := range inputs {
		names = append(names, jsonobj.String(in.Manifest, "metadata", "namespace"))
	}
	names = append(names, r.sample.GetNamespace())
	for _, child := range end.Children() {
		names = append(names, child.Ref.Namespace)
	}
	for _, name := range append(names, metav1.NamespaceDefault) {
		metadata := map[string]any{"name": name}
		manifest := map[string]any{"apiVersion": "v1", "kind": "Namespace", "metadata": metadata}
		o := objectIn(end, manifest)
		isKnown := slices.ContainsFunc(slices.Concat(inputs, all), func(in action.Input) bool { return jsonobj.SameObject(in.Manifest, manifest) })
		if name == "" || isKnown || o.Creator() == state.ByOperator && name != metav1.NamespaceDefault || len(all) == maxNamespaces {
			continue
		}
		for _, revision := range o.Revisions {
			if own := jsonobj.Map(revision.Content, "metadata", "labels"); own != nil && revision.By != state.ByOperator {
				metadata["labels"] = own
			}
		}
		all = append(all, action.Input{Manifest: manifest})
	}
	return all
}

// selectorsInCode returns the selectors that the operator may evaluate itself: those of the specs that no request has,
// and one for each label that the code has looked up.
func (r *reading) selectorsInCode(run *run.Result) (all []string) {
	for _, o := range r.ledger.End().Specs() {
		all = append(all, selectorsIn("", o.Content()["spec"])...)
	}
	all = slices.DeleteFunc(all, func(selector string) bool {
		return slices.ContainsFunc(r.reads, func(read diagnose.Read) bool { return read.Selector == selector })
	})
	for key, value := range LabelsInCode(r.Code, run) {
		all = append(all, key+"="+value)
	}
	return all
}

// selectorsIn returns the label selectors at any depth of a field.
func selectorsIn(name string, value any) (all []string) {
	switch v := value.(type) {
	case []any:
		for _, item := range v {
			all = append(all, selectorsIn(name, item)...)
		}
	case map[string]any:
		if selector := selectorOf(v, strings.HasSuffix(strings.ToLower(name), "selector")); selector != "" {
			return []string{selector}
		}
		for _, key := range slices.Sorted(maps.Keys(v)) {
			all = append(all, selectorsIn(key, v[key])...)
		}
	}
	return all
}

// selectorOf returns a label selector in the syntax of kubectl's --selector, or "" if the value is none or is empty.
// mayBeLabels also accepts a map of labels, which is the other form in Kubernetes' API conventions.
func selectorOf(value map[string]any, mayBeLabels bool) string {
	var typed metav1.LabelSelector
	if runtime.DefaultUnstructuredConverter.FromUnstructured(value, &typed) == nil {
		if selector, err := metav1.LabelSelectorAsSelector(&typed); err == nil && !selector.Empty() {
			return selector.String()
		}
	}
	if mayBeLabels {
		return selectorOf(map[string]any{"matchLabels": value}, false)
	}
	return ""
}

// crossing returns the smallest change of labels with which an input leaves a selector that it matches, or else enters the
// selector. ok is false if no client can make such a change.
func crossing(in action.Input, selector string) (_ action.Departure, ok bool) {
	requirements, _ := labels.ParseToRequirements(selector) // an invalid selector has none
	own, whole := jsonobj.LabelsOf(in.Manifest), labels.NewSelector().Add(requirements...)
	d, isInside := action.Departure{Input: in, State: action.Selected}, whole.Matches(own)
	if isInside {
		d.State = action.Unselected
	}
	for _, r := range requirements {
		if r.Matches(own) != isInside || r.Key() == corev1.LabelMetadataName { // the API server sets that label
			continue
		}
		change := delta.FieldChange{Path: delta.PathOf("metadata", "labels", r.Key()), Remove: r.Matches(labels.Set{}) != isInside}
		if !change.Remove {
			change.Value = append(r.Values().List(), "true")[0]
		}
		if d.Changes = append(d.Changes, change); whole.Matches(jsonobj.LabelsOf(delta.Apply(in.Manifest, d.Changes...))) != isInside {
			return d, true
		}
	}
	return d, false
}

// writesAnyLabel reports whether a departure would forge a mark of the operator. That is a label which the operator has
// written on the same input, or which a departure sets although only the operator's own objects have it.
func (r *reading) writesAnyLabel(d action.Departure) bool {
	return slices.ContainsFunc(d.Changes, func(c delta.FieldChange) bool {
		key := c.Path[len(c.Path)-1].Key
		isGiven := c.Remove || slices.ContainsFunc(r.ledger.End().Specs(), func(o *state.Object) bool {
			return strings.Contains(jsonobj.Format(o.Content()["spec"]), jsonobj.Format(key))
		})
		return !isGiven && c.Value == r.sample.GetName() || slices.ContainsFunc(r.ledger.Objects, func(o *state.Object) bool {
			i := slices.IndexFunc(o.Revisions, func(r *state.ObjectVersion) bool { return jsonobj.LabelsOf(r.Content).Has(key) })
			return i >= 0 && o.Revisions[i].By == state.ByOperator && (!isGiven || jsonobj.SameObject(o.Content(), d.Input.Manifest))
		})
	})
}
