package discover

import (
	"cmp"
	"maps"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/workloads"
)

// maxCandidates limits the result of Candidates.
const maxCandidates = 3

// Candidates returns the objects of the repository, its tests included, that could satisfy a want of a sample. The
// likeliest come first:
//
//  1. Objects with the wanted name or labels, those beside the sample before the others.
//  2. Objects that another example of the sample's kind names in the same field. If the sample has
//     "storage: {secret: my-bucket}" and a test has "storage: {secret: minio}", the test's Secret has the right keys.
//  3. Other objects of the kind beside the sample, except Secrets and ConfigMaps, whose keys would be arbitrary.
//
// Each is a valid copy as a user would create it, under its own name and namespace. No two have the same spec or keys.
func (o *Operator) Candidates(s *Sample, w Want) (best []objects.RepositoryObject) {
	var ofKind, peers []objects.RepositoryObject
	for _, example := range o.Examples() {
		switch kind := objects.GroupKind(example); {
		case kind == w.Kind.GroupKind:
			ofKind = append(ofKind, example)
		case kind == s.GroupVersionKind().GroupKind():
			peers = append(peers, example)
		}
	}
	selector, err := labels.Parse(w.Selector)
	matching := objects.Filter(ofKind, func(c objects.RepositoryObject) bool {
		return c.GetName() == w.Name || w.Name == "" && w.Selector != "" && err == nil && selector.Matches(labels.Set(c.GetLabels()))
	})
	found := slices.Concat(beside(s.RepositoryObject, matching), matching, counterparts(s.RepositoryObject, w.Name, peers, ofKind))
	if !objects.HoldsData(w.Kind.Kind) {
		found = append(found, beside(s.RepositoryObject, ofKind)...)
	}
	for _, c := range found {
		c, ok := objects.AsCreated(c, o.CRDs)
		same := func(other objects.RepositoryObject) bool { return reflect.DeepEqual(shapeOf(other), shapeOf(c)) }
		if ok && !slices.ContainsFunc(best, same) && !runsOperator(c, o.chosen) {
			if best = append(best, c); len(best) == maxCandidates {
				break
			}
		}
	}
	return best
}

// runsOperator reports whether an object is a workload with an image of the installation. Such a workload is no
// application for the operator to act on.
func runsOperator(object objects.RepositoryObject, installation []objects.RepositoryObject) bool {
	return slices.ContainsFunc(workloads.In([]objects.RepositoryObject{object}), func(w *workloads.Workload) bool {
		return slices.ContainsFunc(workloads.In(installation), func(own *workloads.Workload) bool { return own.Container.Image == w.Container.Image })
	})
}

// beside returns the objects in the file of o, and then the others in its folder. A Markdown page counts as one file.
func beside(o objects.RepositoryObject, all []objects.RepositoryObject) []objects.RepositoryObject {
	if o.From == "" {
		return nil
	}
	file := func(o objects.RepositoryObject) string {
		name, _, _ := strings.Cut(o.From, ":")
		return name
	}
	return slices.Concat(
		objects.Filter(all, func(other objects.RepositoryObject) bool { return file(other) == file(o) }),
		objects.Filter(all, func(other objects.RepositoryObject) bool {
			return file(other) != file(o) && filepath.Dir(other.From) == filepath.Dir(o.From)
		}),
	)
}

// A mention is a place in a spec that holds a string.
type mention struct {
	path, value string
	// siblings are the other fields of the same object, such as the type of storage next to the name of its Secret.
	siblings map[string]any
}

// mentionsIn returns the strings in a value. The path of a mention has no list indexes.
func mentionsIn(path string, value any, siblings map[string]any) (all []mention) {
	switch v := value.(type) {
	case string:
		return []mention{{path, v, siblings}}
	case []any:
		for _, item := range v {
			all = append(all, mentionsIn(path, item, nil)...)
		}
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(v)) {
			others := maps.Clone(v)
			delete(others, key)
			all = append(all, mentionsIn(path+"."+key, v[key], others)...)
		}
	}
	return all
}

// counterparts returns those of the objects that a peer names in a field in which the sample has the given name. The
// objects of peers that agree with the sample in the neighbouring fields come first.
func counterparts(sample objects.RepositoryObject, name string, peers, ofKind []objects.RepositoryObject) []objects.RepositoryObject {
	var agreeing, others []objects.RepositoryObject
	own := slices.DeleteFunc(mentionsIn("", sample.Object["spec"], nil), func(m mention) bool { return m.value != name || name == "" })
	for _, peer := range peers {
		for _, theirs := range mentionsIn("", peer.Object["spec"], nil) {
			i := slices.IndexFunc(own, func(m mention) bool { return m.path == theirs.path })
			if i < 0 {
				continue
			}
			named := beside(peer, objects.Filter(ofKind, func(o objects.RepositoryObject) bool { return o.GetName() == theirs.value }))
			if reflect.DeepEqual(own[i].siblings, theirs.siblings) {
				agreeing = append(agreeing, named...)
			} else {
				others = append(others, named...)
			}
		}
	}
	return append(agreeing, others...)
}

// shapeOf returns what makes a candidate worth a run of its own: the type and the keys of its data, or else its spec.
func shapeOf(o objects.RepositoryObject) any {
	if !objects.HoldsData(o.GetKind()) {
		return o.Object["spec"]
	}
	data, _ := o.Manifest()["data"].(map[string]any)
	secretType, _ := o.Object["type"].(string)
	return append(slices.Sorted(maps.Keys(data)), cmp.Or(secretType, "Opaque"))
}

// Substitutes returns the repository's Secrets or ConfigMaps that could take the place of a guessed one, under its
// name. The likeliest comes first.
func Substitutes(o *Operator, s *Sample, guessed objects.RepositoryObject) (all []objects.RepositoryObject) {
	kind, _ := o.KindCalled(guessed.GetKind())
	for _, c := range o.Candidates(s, Want{Kind: kind, Namespace: guessed.NamespaceOrDefault(), Name: guessed.GetName()}) {
		c.SetName(guessed.GetName())
		c.SetNamespace(guessed.NamespaceOrDefault())
		c.SetUID(guessed.GetUID())
		c.Guess = &objects.Accompaniment{Text: guessed.Guess.Text, Why: guessed.Guess.Why}
		if c.From != guessed.From {
			all = append(all, s.WithReferencedKeys(c.WithLabels(guessed.GetLabels())))
		}
	}
	return all
}
