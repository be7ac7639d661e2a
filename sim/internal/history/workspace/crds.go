package workspace

import (
	"path/filepath"
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/build/checkout"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/crd"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/manifest"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/util/generated"
)

// addedCRDsFile holds the CRDs that no file of the repository has in their installed form.
const addedCRDsFile = "crds/added.yaml"

// A crdLayout caches where the first n CRDs of the operator are saved.
type crdLayout struct {
	n     int
	paths []string
}

// exportCRDs returns the files and folders with the CRDs that saved scenarios use. In a project,
// these are the repository's own files where possible, so that the scenarios follow changes of the
// API. Otherwise they are a copy.
func (w *Folders) exportCRDs() ([]string, error) {
	kinds := w.Subject.Operator.CRDs
	if w.crds.n == len(kinds) {
		return w.crds.paths, nil
	}
	isLasting := w.Keep != "" || w.isUsual
	hasProject := w.Subject.Installing || w.Subject.Tree != nil
	inProject := isLasting && hasProject && !hasHomonyms(kinds)
	whole := filepath.Join(w.support, history.CRDFile)
	if was, _ := generated.AuthorOf(whole); !inProject || was == generated.Generated { // findings of an earlier --keep use the copy
		if err := w.exportKinds(whole, kinds); err != nil {
			return nil, err
		}
	}
	paths := []string{filepath.Dir(whole)}
	if inProject {
		var rest []objects.RepositoryObject
		paths, rest = w.repositoryCRDs()
		if len(rest) > 0 {
			added := filepath.Join(w.support, addedCRDsFile)
			if err := w.exportKinds(added, rest); err != nil {
				return nil, err
			}
			paths = append(paths, added)
		}
	}
	w.crds = crdLayout{len(kinds), paths}
	return paths, nil
}

func (w *Folders) exportKinds(path string, kinds []objects.RepositoryObject) error {
	text, err := history.CRDYAML(kinds)
	if err == nil {
		_, err = w.Export(path, text)
	}
	return err
}

// hasHomonyms reports whether two CRDs of different groups share a kind. The order of the CRDs then decides which one
// a scenario means by that kind, and only a copy in one file keeps the order.
func hasHomonyms(kinds []objects.RepositoryObject) bool {
	seen := map[string]bool{}
	for _, k := range kinds {
		name, _, _ := unstructured.NestedString(k.Object, "spec", "names", "kind")
		if seen[name] {
			return true
		}
		seen[name] = true
	}
	return false
}

// repositoryCRDs returns the repository's files and folders whose CRDs are exactly those that the
// operator runs with, and the CRDs that are in none of them.
func (w *Folders) repositoryCRDs() (paths []string, rest []objects.RepositoryObject) {
	covered := map[string]bool{}
	for _, kind := range w.Subject.Operator.CRDs {
		if covered[kind.GetName()] {
			continue
		}
		for _, path := range w.candidatePaths(kind) {
			if names := w.unchangedCRDs(path); slices.Contains(names, kind.GetName()) {
				paths = append(paths, path)
				for _, name := range names {
					covered[name] = true
				}
				break
			}
		}
	}
	slices.Sort(paths)
	return paths, slices.DeleteFunc(slices.Clone(w.Subject.Operator.CRDs), func(k objects.RepositoryObject) bool { return covered[k.GetName()] })
}

// candidatePaths returns the file that defines a CRD. If that is in a folder for CRDs, the folder
// comes first, so that new CRDs are picked up.
func (w *Folders) candidatePaths(kind objects.RepositoryObject) []string {
	group, _, _ := unstructured.NestedString(kind.Object, "spec", "group")
	plural, _, _ := unstructured.NestedString(kind.Object, "spec", "names", "plural")
	file := checkout.Definition(w.Subject.Operator.Dir, schema.GroupResource{Group: group, Resource: plural})
	if was, _ := generated.AuthorOf(file); was != generated.HandWritten { // there is none, or it is our own copy
		return nil
	}
	for dir := filepath.Dir(file); len(dir) > len(w.Subject.Operator.Dir); dir = filepath.Dir(dir) {
		if name := filepath.Base(dir); name == "crd" || name == "crds" {
			return []string{filepath.Dir(file), file}
		}
	}
	return []string{file}
}

// unchangedCRDs returns the names of the CRDs in path. It returns nil if one of them is invalid, or
// differs from the installed one, as after a kustomize patch.
func (w *Folders) unchangedCRDs(path string) (names []string) {
	if _, err := crd.Load(path); err != nil {
		return nil
	}
	same := true
	err := manifest.Files(path, func(file string, text []byte) {
		nodes, _ := manifest.Objects(file, text) // crd.Load has accepted what cannot be parsed
		for _, node := range nodes {
			content, _ := manifest.Content(node)
			found := unstructured.Unstructured{Object: content}
			if found.GetKind() != "CustomResourceDefinition" {
				continue
			}
			names = append(names, found.GetName())
			same = same && slices.ContainsFunc(w.Subject.Operator.CRDs, func(k objects.RepositoryObject) bool {
				return k.GetName() == found.GetName() && reflect.DeepEqual(k.Object["spec"], content["spec"])
			})
		}
	})
	if err != nil || !same {
		return nil
	}
	return names
}
