package discover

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

// samples are, of each kind, the plainest example in the best place that the server would
// take, or a made-up one, which comes last. bare are the kinds without any.
func (repo *repository) samples(kinds []Object) (all []Sample, bare []string) {
	foreign := repo.foreignObjects(kinds)
	for _, kind := range kinds {
		var s Sample
		found := repo.candidates(kind, foreign)
		if len(found) == 0 {
			found = repo.otherScopeSample(kind, kinds, foreign)
		}
		if len(found) > 0 {
			s.Object, s.Related, s.Foreign = found[0], repo.relatedObjects(found[0], kinds), foreign[found[0].From]
			for _, o := range found[1:] {
				s.alternatives = append(s.alternatives, Sample{Object: o, Related: repo.relatedObjects(o, kinds)})
			}
		} else if s.Object, s.Synthesized = synthesize(kind); !s.Synthesized {
			name, _, _ := unstructured.NestedString(kind.Object, "spec", "names", "kind")
			bare = append(bare, name)
			continue
		}
		s.setScope(kinds)
		for i := range s.alternatives {
			s.alternatives[i].setScope(kinds)
		}
		all = append(all, s)
	}
	slices.SortStableFunc(all, func(a, b Sample) int {
		switch {
		case a.Synthesized == b.Synthesized:
			return 0
		case b.Synthesized:
			return -1
		}
		return 1
	})
	linkSamples(all, kinds)
	return all, bare
}

// mostExamples is how many of one kind are kept.
const maxSamplesPerKind = 4

// examples are those of a kind that the server takes, the best first. What has an owner of
// another project in some example may need it: such an example comes first, and of several
// the one with the least of others.
func (repo *repository) candidates(kind Object, foreign map[string][]Object) (best []Object) {
	alone := func(o Object) int {
		if all := foreign[o.From]; slices.ContainsFunc(all, func(f Object) bool {
			return repo.rbacGroups[f.GroupVersionKind().Group] && hasReference(f.Object["spec"], o.GetKind(), o.GetName())
		}) {
			return len(all)
		}
		return math.MaxInt
	}
	var found []Object
	for _, o := range repo.objects {
		if definesKindOf(kind, o) && !repo.locateObject(o).isInvalid() {
			o = toStorageVersion(kind, o)
			if o.Object["status"] != nil { // as output of kubectl has it
				o.Unstructured = *o.DeepCopy()
				delete(o.Object, "status")
			}
			found = append(found, o)
		}
	}
	slices.SortFunc(found, func(a, b Object) int {
		return cmp.Or(cmp.Compare(alone(a), alone(b)), cmp.Compare(repo.locateObject(a).rank(), repo.locateObject(b).rank()), cmp.Compare(specificity(a), specificity(b)), cmp.Compare(size(a), size(b)), strings.Compare(a.From, b.From))
	})
	for _, o := range found {
		same := func(other Object) bool { return reflect.DeepEqual(other.Object["spec"], o.Object["spec"]) }
		another := len(best) == 0 || len(foreign[o.From]) == 0 && !repo.locateObject(o).isProposal() && !slices.ContainsFunc(best, same)
		if len(best) < maxSamplesPerKind && another && validateCustom(kind, o) == nil {
			best = append(best, o)
		}
	}
	return best
}

// sibling is an example of the same kind for another scope, as that of an Issuer is one of a
// ClusterIssuer, if the server takes it.
func (repo *repository) otherScopeSample(kind Object, kinds []Object, foreign map[string][]Object) []Object {
	const wide = "Cluster"
	name, _, _ := unstructured.NestedString(kind.Object, "spec", "names", "kind")
	group, _, _ := unstructured.NestedString(kind.Object, "spec", "group")
	for _, other := range kinds {
		its, _, _ := unstructured.NestedString(other.Object, "spec", "names", "kind")
		if of, _, _ := unstructured.NestedString(other.Object, "spec", "group"); of != group || its != wide+name && name != wide+its {
			continue
		}
		if best := repo.candidates(other, foreign); len(best) > 0 {
			o := Object{Unstructured: *best[0].DeepCopy(), From: best[0].From}
			o.SetKind(name)
			o.SetNamespace("")
			if o = toStorageVersion(kind, o); validateCustom(kind, o) == nil {
				return []Object{o}
			}
		}
	}
	return nil
}

// beside are the other objects of a file, and those of its folder that the example names, as a Secret,
// or all steps of a workflow. What the cluster does not serve, or refuses, is left out, and so is another
// example of the kind, unless this one names it: what there is of two cannot be told apart.
func (repo *repository) relatedObjects(sample Object, kinds []Object) (all []Object) {
	text, _ := sample.MarshalJSON() // what was read can be written
	add := func(o Object) {
		same := o.GroupVersionKind().GroupKind() == sample.GroupVersionKind().GroupKind()
		named := o.GetName() != sample.GetName() && bytes.Contains(text, fmt.Appendf(nil, "%q", o.GetName()))
		near := filepath.Dir(o.From) == filepath.Dir(sample.From) && named && (builtinResource(o) != nil || !same && sample.RefersTo(o))
		if !near && o.From != sample.From || !isServed(kinds, o) || same && !named || containsObject(all, &o) {
			return
		}
		wrong := false
		for _, kind := range kinds {
			o = toStorageVersion(kind, o)
			wrong = wrong || definesKindOf(kind, o) && validateCustom(kind, o) != nil
		}
		if o = encodeSecretData(o); !wrong && validateBuiltin(o) == nil {
			all = append(all, o)
		}
	}
	for _, ofFile := range []bool{true, false} { // that has the first word
		for _, o := range repo.objects {
			if ofFile == (o.From == sample.From) {
				add(o)
			}
		}
	}
	return all
}
