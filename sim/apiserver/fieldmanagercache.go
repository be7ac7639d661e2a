package apiserver

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/managedfields"

	"github.com/vmreplay/vmreplay/sim/recent"
)

// fieldManagers computes managedFields for one kind with Kubernetes' own code. Controllers apply
// the same configuration repeatedly, and runs of one scenario have the same objects, so results are
// cached by content across all runs of the process.
type fieldManagers struct {
	res           *resource
	bySubresource recent.Memo[string, *managedfields.FieldManager] // one field manager per subresource, created on demand because each holds the whole schema
	results       recent.Memo[managedWrite, runtime.Object]
}

// A managedWrite identifies one write: an apply if intent is set, otherwise an update.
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

// write returns the object with its managedFields after a write. The result is shared and must not
// be modified.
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
