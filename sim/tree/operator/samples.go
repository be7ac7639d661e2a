package operator

import (
	"bytes"
	"cmp"
	"fmt"
	"math"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// A Sample is an example of a kind, and what its file has beside it.
type Sample struct {
	Object
	MadeUp bool // by the schema of its kind: the repository shows none
	Marked bool // it is of one of Kubernetes' own kinds, and asks for the operator's work
	// Field is the one for which it was made of another example: see referring.
	Field string
	Of    *Sample
	With  []Object
	// Foreign are those of other projects' kinds: see Adopt.
	Foreign []Object
	// Before is what the last release showed, if that was something else.
	Before *Older

	by     string   // the process beside the operator that acts on it, if that is one: see Minds
	later  *Object  // stands for the definition of its kind, if the operator makes that: see Defined
	others []Sample // of its kind, for when this one gets nowhere: see Next
}

// samples are, of each kind, the plainest example in the best place that the server would
// take, or a made-up one, which comes last. bare are the kinds without any.
func (t *tree) samples(kinds []Object) (all []Sample, bare []string) {
	foreign := t.foreign(kinds)
	for _, kind := range kinds {
		var s Sample
		found := t.examples(kind, foreign)
		if len(found) == 0 {
			found = t.sibling(kind, kinds, foreign)
		}
		if len(found) > 0 {
			s.Object, s.With, s.Foreign = found[0], t.beside(found[0], kinds), foreign[found[0].From]
			for _, o := range found[1:] {
				s.others = append(s.others, Sample{Object: o, With: t.beside(o, kinds)})
			}
		} else if s.Object, s.MadeUp = madeUp(kind); !s.MadeUp {
			name, _, _ := unstructured.NestedString(kind.Object, "spec", "names", "kind")
			bare = append(bare, name)
			continue
		}
		s.scope(kinds)
		for i := range s.others {
			s.others[i].scope(kinds)
		}
		all = append(all, s)
	}
	slices.SortStableFunc(all, func(a, b Sample) int {
		switch {
		case a.MadeUp == b.MadeUp:
			return 0
		case b.MadeUp:
			return -1
		}
		return 1
	})
	link(all, kinds)
	return all, bare
}

// scope says which objects of an example have no namespace.
func (s *Sample) scope(kinds []Object) {
	s.Cluster = isOfCluster(kinds, s.Object)
	for i := range s.With {
		s.With[i].Cluster = isOfCluster(kinds, s.With[i])
	}
}

// mostExamples is how many of one kind are kept.
const mostExamples = 4

// examples are those of a kind that the server takes, the best first. What has an owner of
// another project in some example may need it: such an example comes first, and of several
// the one with the least of others.
func (t *tree) examples(kind Object, foreign map[string][]Object) (best []Object) {
	alone := func(o Object) int {
		if all := foreign[o.From]; slices.ContainsFunc(all, func(f Object) bool {
			return t.known[f.GroupVersionKind().Group] && refers(f.Object["spec"], o.GetKind(), o.GetName())
		}) {
			return len(all)
		}
		return math.MaxInt
	}
	var found []Object
	for _, o := range t.objects {
		if of(kind, o) && !t.locateObject(o).isInvalid() {
			o = current(kind, o)
			if o.Object["status"] != nil { // as output of kubectl has it
				o.Unstructured = *o.DeepCopy()
				delete(o.Object, "status")
			}
			found = append(found, o)
		}
	}
	slices.SortFunc(found, func(a, b Object) int {
		return cmp.Or(cmp.Compare(alone(a), alone(b)), cmp.Compare(t.locateObject(a).rank(), t.locateObject(b).rank()), cmp.Compare(specificity(a), specificity(b)), cmp.Compare(size(a), size(b)), strings.Compare(a.From, b.From))
	})
	for _, o := range found {
		same := func(other Object) bool { return reflect.DeepEqual(other.Object["spec"], o.Object["spec"]) }
		another := len(best) == 0 || len(foreign[o.From]) == 0 && !t.locateObject(o).isProposal() && !slices.ContainsFunc(best, same)
		if len(best) < mostExamples && another && refused(kind, o) == nil {
			best = append(best, o)
		}
	}
	return best
}

func size(o Object) int {
	text, _ := o.MarshalJSON() // what was read can be written
	return len(text)
}

// sibling is an example of the same kind for another scope, as that of an Issuer is one of a
// ClusterIssuer, if the server takes it.
func (t *tree) sibling(kind Object, kinds []Object, foreign map[string][]Object) []Object {
	const wide = "Cluster"
	name, _, _ := unstructured.NestedString(kind.Object, "spec", "names", "kind")
	group, _, _ := unstructured.NestedString(kind.Object, "spec", "group")
	for _, other := range kinds {
		its, _, _ := unstructured.NestedString(other.Object, "spec", "names", "kind")
		if of, _, _ := unstructured.NestedString(other.Object, "spec", "group"); of != group || its != wide+name && name != wide+its {
			continue
		}
		if best := t.examples(other, foreign); len(best) > 0 {
			o := Object{Unstructured: *best[0].DeepCopy(), From: best[0].From}
			o.SetKind(name)
			o.SetNamespace("")
			if o = current(kind, o); refused(kind, o) == nil {
				return []Object{o}
			}
		}
	}
	return nil
}

// beside are the other objects of a file, and those of its folder that the example names, as a Secret,
// or all steps of a workflow. What the cluster does not serve, or refuses, is left out, and so is another
// example of the kind, unless this one names it: what there is of two cannot be told apart.
func (t *tree) beside(sample Object, kinds []Object) (all []Object) {
	text, _ := sample.MarshalJSON() // what was read can be written
	add := func(o Object) {
		same := o.GroupVersionKind().GroupKind() == sample.GroupVersionKind().GroupKind()
		named := o.GetName() != sample.GetName() && bytes.Contains(text, fmt.Appendf(nil, "%q", o.GetName()))
		near := filepath.Dir(o.From) == filepath.Dir(sample.From) && named && (builtin(o) != nil || !same && (&Sample{Object: sample}).names(o))
		if !near && o.From != sample.From || !served(kinds, o) || same && !named || among(all, &o) {
			return
		}
		wrong := false
		for _, kind := range kinds {
			o = current(kind, o)
			wrong = wrong || of(kind, o) && refused(kind, o) != nil
		}
		if o = encoded(o); !wrong && unfit(o) == nil {
			all = append(all, o)
		}
	}
	for _, ofFile := range []bool{true, false} { // that has the first word
		for _, o := range t.objects {
			if ofFile == (o.From == sample.From) {
				add(o)
			}
		}
	}
	return all
}

// isOfCluster says that an object has no namespace.
func isOfCluster(kinds []Object, o Object) bool {
	if served := builtin(o); served != nil {
		return !served.Namespaced
	}
	i := slices.IndexFunc(kinds, func(k Object) bool { return of(k, o) })
	if i < 0 {
		return false
	}
	scope, _, _ := unstructured.NestedString(kinds[i].Object, "spec", "scope")
	return scope == "Cluster"
}

// served says that the cluster has the kind of an object.
func served(kinds []Object, o Object) bool {
	return slices.ContainsFunc(kinds, func(k Object) bool { return of(k, o) }) || builtin(o) != nil
}
