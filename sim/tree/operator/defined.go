package operator

import (
	"cmp"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/vmreplay/vmreplay/sim/engine"
)

// Defined is an example of a kind that the operator defines itself, if a run shows that it does so for
// the sample: most of such an operator's work is with the objects of that kind. It has beside it the
// example of the sample's kind that defines its own. Without one it is nil.
func (o *Operator) Defined(s *Sample, run *engine.Trace) *Sample {
	path, cluster := definesBy(s, run)
	if path == nil {
		return nil
	}
	var pairs [][2]Object // of one that defines, and one of its kind
	for _, definer := range o.shown {
		name, _, _ := unstructured.NestedString(definer.Object, path...)
		if definer.GroupVersionKind() != s.GroupVersionKind() || name == "" || o.repo.locateObject(definer).isInvalid() || definer.Object["status"] != nil {
			continue
		}
		if i := slices.IndexFunc(o.shown, func(x Object) bool { return o.isExampleOf(name, definer, x) }); i >= 0 {
			pairs = append(pairs, [2]Object{definer, o.shown[i]})
		}
	}
	if len(pairs) == 0 {
		return nil
	}
	best := slices.MinFunc(pairs, func(a, b [2]Object) int {
		return cmp.Or(cmp.Compare(o.demands(a[0]), o.demands(b[0])), cmp.Compare(o.repo.locateObject(a[0]).rank(), o.repo.locateObject(b[0]).rank()), cmp.Compare(size(a[0]), size(b[0])))
	})
	definer, example := best[0], best[1]
	definer.Cluster, example.Cluster = s.Cluster, cluster
	gvk := example.GroupVersionKind()
	plural, _ := meta.UnsafeGuessKindToResource(gvk)
	kind := &Object{}
	kind.Object = (&declaration{kind: gvk.Kind, versions: []string{gvk.Version}, cluster: cluster}).definition(plural.GroupResource())
	return &Sample{Object: example, With: []Object{definer}, later: kind}
}

// definesBy is the field of a sample that has the name of a kind which its process defines in a run.
func definesBy(s *Sample, run *engine.Trace) (path []string, cluster bool) {
	if run == nil {
		return nil, false
	}
	for i := range run.Steps {
		for _, c := range run.Steps[i].Changes {
			if run.Steps[i].Point.Process != s.Process() || c.Ref.Kind != definitionKind || c.Type != engine.Added {
				continue
			}
			name, _, _ := unstructured.NestedString(c.After.Content(), "spec", "names", "kind")
			scope, _, _ := unstructured.NestedString(c.After.Content(), "spec", "scope")
			if below := pathTo(s.Object.Object["spec"], name); below != nil {
				return append([]string{"spec"}, below...), scope == "Cluster"
			}
		}
	}
	return nil, false
}

// pathTo is the first field that has a text, or nil.
func pathTo(content any, text string) []string {
	fields, _ := content.(map[string]any)
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		if fields[name] == text {
			return []string{name}
		}
		if below := pathTo(fields[name], text); below != nil {
			return append([]string{name}, below...)
		}
	}
	return nil
}

// isExampleOf says that an object is one that a user would make of the kind that another one defines.
func (o *Operator) isExampleOf(kind string, definer, x Object) bool {
	return x.GetKind() == kind && filepath.Dir(x.From) == filepath.Dir(definer.From) && x.GetName() != "" && strings.Contains(x.GroupVersionKind().Group, ".") &&
		x.Object["status"] == nil && !o.repo.locateObject(x).isInvalid() && !o.repo.locateObject(x).has("assert", "asserts", "assertion", "assertions") && !served(o.Kinds, x)
}

// demands ranks what defines a kind by the objects that it has in it: best are those that any cluster
// takes, as with none there is little to do, and with those of other projects nothing can be done.
func (o *Operator) demands(definer Object) int {
	const usual, none, foreign = 0, 1, 2
	rank := none
	var look func(any)
	look = func(content any) {
		switch x := content.(type) {
		case []any:
			for _, item := range x {
				look(item)
			}
		case map[string]any:
			inner := Object{Unstructured: unstructured.Unstructured{Object: x}}
			switch {
			case inner.GetKind() == "" || x["metadata"] == nil:
				look(slices.Collect(maps.Values(x)))
			case !served(o.Kinds, inner):
				rank = foreign
			case rank == none:
				rank = usual
			}
		}
	}
	look(definer.Object["spec"])
	return rank
}
