package action

import (
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
)

// Recreate is the user's deletion of the object, and its creation as soon as it is gone.
type Recreate struct{}

var _ = register(func(*Subject) []Proposal {
	return []Proposal{{History: Sequence(Recreate{}), Priority: Environment, Racy: true}}
})

func (Recreate) perform(s *Script) {
	if !s.exists() {
		return
	}
	marker := s.unique("deletion-began") // distinguishes "deleted" from "not created yet"
	s.emit(marker, event{"apply": map[string]any{"apiVersion": "v1", "kind": "ConfigMap", "metadata": map[string]any{"name": marker, "namespace": "default"}}})
	s.emit("deleted", event{"delete": identify(s.current)})
	s.emit("again", event{
		"when":  fmt.Sprintf("object(%q, %q) == null && configmap(%q) != null", s.target.Resource, jsonobj.KeyOf(s.current), "default/"+marker),
		"after": "10ms", "apply": asNew(s.current),
	})
	s.say("recreate", "the user deletes the %s, and creates it again as soon as it is gone", s.target.Kind())
}

// asNew returns a copy of a manifest without what only an existing object has.
func asNew(manifest map[string]any) map[string]any {
	fresh := runtime.DeepCopyJSON(manifest)
	unstructured.RemoveNestedField(fresh, "metadata", "uid")
	return fresh
}
