package discover

import (
	"cmp"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/gocode"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/locations"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
)

// SampleOfRuntimeKind returns a sample of a kind whose CRD the operator creates at run time, because most of such
// an operator's work is on those kinds. For example, reconciling a Template may create a CRD for the kind WebApp.
// Then s is the Template and created is that CRD. The result is an example of such a kind from the repository, and
// its one related object is the Template that defines the kind. The result is nil if s does not name the kind of
// created, or if the repository has no such pair of samples.
func (o *Operator) SampleOfRuntimeKind(s *Sample, created map[string]any) *Sample {
	createdKind, _, _ := unstructured.NestedString(created, "spec", "names", "kind")
	scope, _, _ := unstructured.NestedString(created, "spec", "scope")
	path, cluster := pathTo(s.RepositoryObject.Object["spec"], createdKind), scope == "Cluster"
	if path == nil {
		return nil
	}
	path = append([]string{"spec"}, path...)
	var pairs [][2]objects.RepositoryObject // a sample that makes the operator create a CRD, and a sample of that CRD's kind
	for _, definer := range o.manifests {
		name, _, _ := unstructured.NestedString(definer.Object, path...)
		if definer.GroupVersionKind() != s.GroupVersionKind() || name == "" || o.repo.LocateObject(definer).IsInvalid() || definer.Object["status"] != nil {
			continue
		}
		if i := slices.IndexFunc(o.manifests, func(x objects.RepositoryObject) bool { return isExampleOf(o.repo, o.CRDs, name, definer, x) }); i >= 0 {
			pairs = append(pairs, [2]objects.RepositoryObject{definer, o.manifests[i]})
		}
	}
	if len(pairs) == 0 {
		return nil
	}
	best := slices.MinFunc(pairs, func(a, b [2]objects.RepositoryObject) int {
		return cmp.Or(cmp.Compare(embeddedRank(o.CRDs, a[0]), embeddedRank(o.CRDs, b[0])), cmp.Compare(o.repo.LocateObject(a[0]).Rank(), o.repo.LocateObject(b[0]).Rank()), cmp.Compare(objects.Size(a[0]), objects.Size(b[0])))
	})
	definer, example := best[0], best[1]
	definer.Cluster, example.Cluster = s.Cluster, cluster
	gvk := example.GroupVersionKind()
	plural, _ := meta.UnsafeGuessKindToResource(gvk)
	kind := &objects.RepositoryObject{}
	kind.Object = (&gocode.GoKind{Kind: gvk.Kind, Versions: []string{gvk.Version}, Cluster: cluster}).ToCRD(plural.GroupResource())
	return &Sample{RepositoryObject: example, Related: []objects.RepositoryObject{definer}, RuntimeCRD: kind}
}

// pathTo returns the path of the first field whose value is text, or nil.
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

// isExampleOf reports whether x is a usable sample of the kind that definer defines, in the same
// folder.
func isExampleOf(repo *locations.Contents, crds []objects.RepositoryObject, kind string, definer, x objects.RepositoryObject) bool {
	return x.GetKind() == kind && filepath.Dir(x.From) == filepath.Dir(definer.From) && x.GetName() != "" && strings.Contains(x.GroupVersionKind().Group, ".") &&
		x.Object["status"] == nil && !repo.LocateObject(x).IsInvalid() && !repo.LocateObject(x).Has("assert", "asserts", "assertion", "assertions") && !objects.IsServed(crds, x)
}

// embeddedRank ranks a sample from which the operator creates a CRD by the objects embedded in its
// spec; lower is better. Objects of kinds that the API server serves are best. With no embedded
// objects the operator has little to do, and with objects of other projects it can do nothing.
func embeddedRank(crds []objects.RepositoryObject, definer objects.RepositoryObject) int {
	const served, none, foreign = 0, 1, 2
	rank := none
	var visit func(any)
	visit = func(content any) {
		switch x := content.(type) {
		case []any:
			for _, item := range x {
				visit(item)
			}
		case map[string]any:
			inner := objects.RepositoryObject{Unstructured: unstructured.Unstructured{Object: x}}
			switch {
			case inner.GetKind() == "" || x["metadata"] == nil:
				visit(slices.Collect(maps.Values(x)))
			case !objects.IsServed(crds, inner):
				rank = foreign
			case rank == none:
				rank = served
			}
		}
	}
	visit(definer.Object["spec"])
	return rank
}
