package operator

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/vmreplay/vmreplay/sim/apiserver/crd"
)

// kinds are the definitions of an installation, or else those of the tree. Patches of
// kustomize look like definitions, and lack their names. wrong are those that no server takes.
func (t *tree) kinds(installed []Object) (all []Object, wrong []string) {
	problems := map[string]string{}
	for _, o := range append(slices.Clone(installed), t.objects...) {
		names, _, _ := unstructured.NestedMap(o.Object, "spec", "names")
		same := func(other Object) bool { return other.GetName() == o.GetName() || rivals(o, other) }
		if o.GetKind() != definitionKind || len(names) == 0 || slices.ContainsFunc(all, same) || t.locateObject(o).isExample() {
			continue
		}
		if _, err := crd.Define(o.Object); err != nil {
			problems[o.GetName()] = cmp.Or(problems[o.GetName()], fmt.Sprintf("%s, which is refused: %v", o.GetName(), err))
			continue
		}
		delete(problems, o.GetName())
		all = append(all, o)
	}
	t.label(all)
	slices.SortFunc(all, func(a, b Object) int { return strings.Compare(a.GetName(), b.GetName()) })
	return all, slices.Sorted(maps.Values(problems))
}

// rivals says that two definitions want one kind: a server serves the first.
func rivals(a, b Object) bool {
	same := func(path ...string) bool {
		x, _, _ := unstructured.NestedString(a.Object, path...)
		y, _, _ := unstructured.NestedString(b.Object, path...)
		return x == y
	}
	return same("spec", "group") && same("spec", "names", "kind")
}

// defines says that an object is a definition, and one that servers still take.
func defines(o Object) bool {
	if o.GetKind() != definitionKind {
		return false
	}
	_, err := crd.Define(o.Object)
	return err == nil
}

// tested is the definition that tests or examples have of an object's kind; none, or one.
func (t *tree) tested(o Object) []Object {
	i := slices.IndexFunc(t.objects, func(d Object) bool {
		return of(d, o) && !t.locateObject(d).isProposal() && defines(d)
	})
	if i < 0 {
		return nil
	}
	return t.objects[i : i+1]
}

// label gives definitions of files the labels that a kustomization puts on them: some operators
// look there for what a kind can do.
func (t *tree) label(definitions []Object) {
	built := map[string][]Object{}
	for i, d := range definitions {
		folder := path.Dir(filepath.ToSlash(d.From))
		if path.Base(folder) == "bases" {
			folder = path.Dir(folder)
		}
		if !isManifest(d.From) || !slices.Contains(t.kustoms, filepath.FromSlash(folder)) {
			continue
		}
		if _, known := built[folder]; !known {
			built[folder], _, _ = kustomized(t.dir, folder) // who cannot be built has no labels
		}
		same := func(o Object) bool { return o.GetKind() == definitionKind && o.GetName() == d.GetName() }
		if at := slices.IndexFunc(built[folder], same); at >= 0 {
			definitions[i].Unstructured = *d.DeepCopy()
			definitions[i].SetLabels(built[folder][at].GetLabels())
		}
	}
}
