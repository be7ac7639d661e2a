package kind

import (
	"fmt"
	"maps"
	"sync"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/json"

	"github.com/vmreplay/vmreplay/sim/recent"
)

// A State is what an object says, without what each run writes into it. Runs of
// one story go through the same states: they share them, and nobody may modify
// them.
type State struct {
	// Content lacks the metadata that Own names.
	Content map[string]any
	// TellsTime says that Content holds Now somewhere.
	TellsTime bool
	// ID is the same for equal states.
	ID recent.Hash

	once  sync.Once
	typed runtime.Object
	err   error
}

// Own are the parts of the metadata that are a run's own: rules neither read nor
// write them.
var Own = []string{"resourceVersion", "creationTimestamp", "managedFields"}

// Now stands in a State where the server notes when it was written.
const Now = "now"

// Typed gives the state as the Go type of its kind, which empty makes. It is decoded
// once.
func (s *State) Typed(empty func() runtime.Object) (runtime.Object, error) {
	s.once.Do(func() { s.typed, s.err = Typed(s.Content, empty) })
	return s.typed, s.err
}

// Typed decodes content into a Go type. The error is a 400 that names the field
// that does not fit.
func Typed(content map[string]any, empty func() runtime.Object) (runtime.Object, error) {
	object := empty()
	err := runtime.DefaultUnstructuredConverter.FromUnstructured(content, object)
	if err == nil {
		return object, nil
	}
	// The decoder of JSON names the field, and of several always the same one.
	if named := json.Unmarshal(AppendJSON(nil, content), empty()); named != nil {
		err = named
	}
	gvk := schema.FromAPIVersionAndKind(fmt.Sprint(content["apiVersion"]), fmt.Sprint(content["kind"]))
	return nil, apierrors.NewBadRequest(fmt.Sprintf("%s in version %q cannot be handled as a %s: %v", gvk.Kind, gvk.Version, gvk.Kind, err))
}

// Identify gives the hash of content, whose own metadata does not count.
func Identify(content map[string]any) recent.Hash { return recent.Content(withoutRunMetadata(content)) }

// bare is content without its own metadata.
func withoutRunMetadata(content map[string]any) map[string]any {
	meta, _ := content["metadata"].(map[string]any)
	lacksAll := true
	for _, key := range Own {
		_, has := meta[key]
		lacksAll = lacksAll && !has
	}
	if lacksAll {
		return content
	}
	content, meta = maps.Clone(content), maps.Clone(meta)
	for _, key := range Own {
		delete(meta, key)
	}
	content["metadata"] = meta
	return content
}
