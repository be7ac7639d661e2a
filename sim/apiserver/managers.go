package apiserver

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/managedfields"

	"github.com/vmreplay/vmreplay/sim/recent"
)

// Managers say who manages which field of the objects of one kind, by the code of Kubernetes.
// Controllers apply the same intent to the same object over and over, and runs of one story
// have the same objects: so results are remembered by content, for all runs of the process.
type fieldManagers struct {
	res           *resource
	bySubresource recent.Memo[string, *managedfields.FieldManager] // when they are needed: they hold the whole schema
	results       recent.Memo[managedWrite, runtime.Object]
}

// A managing is one write: of an intent, or of a whole object.
type managedWrite struct {
	by         managerID
	intent     bool
	force      bool
	live, next recent.Hash
}

func (m *fieldManagers) of(subresource string) (*managedfields.FieldManager, error) {
	if subresource != "status" {
		subresource = ""
	}
	return m.bySubresource.Get(subresource, func() (*managedfields.FieldManager, error) {
		create, gvk := managedfields.NewDefaultFieldManager, m.res.GVK()
		if m.res.custom {
			create = managedfields.NewDefaultCRDFieldManager
		}
		return create(m.res.Rules.Code().Types(), noopConverter{}, noopConverter{}, noopConverter{}, gvk, gvk.GroupVersion(), subresource, m.res.resetFields(subresource))
	})
}

// write gives the object with its managedFields after a write. It is shared: never modify it.
func (m *fieldManagers) write(this managedWrite, live, next map[string]any) (map[string]any, error) {
	this.live, this.next = recent.Content(live), recent.Content(next)
	object, err := m.results.Get(this, func() (runtime.Object, error) {
		fields, err := m.of(this.by.subresource)
		if err != nil {
			return nil, err
		}
		if this.intent {
			return fields.Apply(unstructuredCopy(live), unstructuredCopy(next), this.by.manager, this.force)
		}
		return fields.UpdateNoErrors(unstructuredCopy(live), unstructuredCopy(next), this.by.manager), nil
	})
	if err != nil {
		return nil, err
	}
	return object.(*unstructured.Unstructured).Object, nil
}

func unstructuredCopy(content map[string]any) *unstructured.Unstructured {
	return &unstructured.Unstructured{Object: runtime.DeepCopyJSON(content)}
}
