package discover

import (
	"slices"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
)

// Each StorageClass that a sample or its related objects name is created once, so that claims get
// volumes.
func TestStorageClasses(t *testing.T) {
	claims := []any{map[string]any{"spec": map[string]any{"storageClassName": "fast"}}}
	sample := objects.RepositoryObject{Unstructured: unstructured.Unstructured{Object: map[string]any{
		"spec": map[string]any{"storage": map[string]any{"storageClass": "slow"}, "backup": map[string]any{"storageClass": "slow"}, "claims": claims},
	}}}
	related := objects.RepositoryObject{Unstructured: unstructured.Unstructured{Object: map[string]any{"spec": map[string]any{"storageClassName": "own"}}}}
	own := objects.RepositoryObject{Unstructured: unstructured.Unstructured{Object: map[string]any{"kind": "StorageClass", "metadata": map[string]any{"name": "own"}, "provisioner": "own.example"}}}
	var names []string
	for _, class := range (prerequisites{samples: []Sample{{RepositoryObject: sample, Related: []objects.RepositoryObject{related}}}}).storageClasses([]objects.RepositoryObject{own}) {
		names = append(names, class.GetName()+" "+class.Object["provisioner"].(string))
	}
	if !slices.Equal(names, []string{"fast volumes.example", "own own.example", "slow volumes.example", "standard volumes.example"}) {
		t.Errorf("want the classes fast and slow, and the repository's own, got %v", names)
	}
}

func TestPodClasses(t *testing.T) {
	naming := func(class string) objects.RepositoryObject {
		return objects.RepositoryObject{Unstructured: unstructured.Unstructured{Object: map[string]any{"spec": map[string]any{"priorityClassName": class, "runtimeClassName": "box"}}}}
	}
	var names []string
	for _, class := range (prerequisites{samples: []Sample{{RepositoryObject: naming("high")}}, installed: []objects.RepositoryObject{naming("system-node-critical"), naming("own")}}).podClasses() {
		names = append(names, class.GetName())
	}
	if !slices.Equal(names, []string{"high", "own", "box"}) {
		t.Errorf("want the classes that are not built in, got %v", names)
	}
}

// Whatever classes the repository has, the cluster keeps its usual one, which an operator may fall back on.
func TestUsualStorageClassStays(t *testing.T) {
	classes := objects.Parse("other.yaml", []byte(`
{apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: local}, provisioner: local.example}
---
{apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: standard}, provisioner: other.example}`))
	sample := objects.Parse("", []byte("{apiVersion: a.example/v1, kind: Gear, spec: {storageClassName: local}}"))[0]
	all := (prerequisites{samples: []Sample{{RepositoryObject: sample}}}).storageClasses(classes)
	if len(all) != 2 || all[0].From != "other.yaml" || all[1].GetName() != "standard" || all[1].From != "" || !isDefaultClass(all[1]) {
		t.Errorf("want the repository's class local and the cluster's default, got %v", all)
	}
}
