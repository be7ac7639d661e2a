package apiserver

import (
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/managedfields"

	"github.com/vmreplay/vmreplay/sim/recent"
)

// Managers say who manages which field of the objects of one kind, by the code of Kubernetes.
// Controllers apply the same intent to the same object over and over, and runs of one story
// have the same objects: so results are remembered by content, for all runs of the process.
type managers struct {
	// They are made when they are needed: they hold the whole schema.
	main, status func() *managedfields.FieldManager

	results recent.Memo[managing, runtime.Object]
}

// A managing is one write: of an intent, or of a whole object.
type managing struct {
	by         author
	intent     bool
	force      bool
	live, next recent.Hash
}

func newManagers(res *resource) *managers {
	of := func(subresource string) func() *managedfields.FieldManager {
		return sync.OnceValue(func() *managedfields.FieldManager { return newFieldManager(res, subresource) })
	}
	return &managers{main: of(""), status: of("status")}
}

func (m *managers) of(subresource string) *managedfields.FieldManager {
	if subresource == "status" {
		return m.status()
	}
	return m.main()
}

// apply gives the object with an intent applied, which is shared: never modify it.
func (m *managers) apply(by author, force bool, live, intent map[string]any) (map[string]any, error) {
	return m.remember(managing{by, true, force, recent.Content(live), recent.Content(intent)}, func() (runtime.Object, error) {
		return m.of(by.subresource).Apply(unstructuredCopy(live), unstructuredCopy(intent), by.manager, force)
	})
}

// update gives an object as it is written by one who does not apply. It is shared, too.
func (m *managers) update(by author, live, next map[string]any) map[string]any {
	content, _ := m.remember(managing{by, false, false, recent.Content(live), recent.Content(next)}, func() (runtime.Object, error) {
		return m.of(by.subresource).UpdateNoErrors(unstructuredCopy(live), unstructuredCopy(next), by.manager), nil
	})
	return content
}

func (m *managers) remember(this managing, write func() (runtime.Object, error)) (map[string]any, error) {
	object, err := m.results.Get(this, write)
	if err != nil {
		return nil, err
	}
	return object.(*unstructured.Unstructured).Object, nil
}

func unstructuredCopy(content map[string]any) *unstructured.Unstructured {
	return &unstructured.Unstructured{Object: runtime.DeepCopyJSON(content)}
}
