package jsonmap

import (
	"fmt"
	"reflect"
	"sync"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/builtin"
	"github.com/vmreplay/vmreplay/sim/internal/util/jsonconv"
)

// customTypes records the Go types of the custom kinds of all servers created so far.
var customTypes sync.Map // reflect.Type -> schema.GroupVersionKind

// RegisterType tells FromTyped the kind of a custom Go type.
func RegisterType(empty runtime.Object, gvk schema.GroupVersionKind) {
	customTypes.Store(reflect.TypeOf(empty), gvk)
}

// MustFromTyped is like FromTyped, for an object whose kind is known. It panics on an error.
func MustFromTyped(obj runtime.Object) map[string]any {
	content, err := FromTyped(obj)
	if err != nil {
		panic("apiserver.ToContent: " + err.Error())
	}
	return content
}

// FromTyped converts a typed object to content, with apiVersion and kind set.
func FromTyped(obj runtime.Object) (map[string]any, error) {
	gvk := obj.GetObjectKind().GroupVersionKind()
	if gvk.Empty() {
		known, err := kindOf(obj)
		if err != nil {
			return nil, fmt.Errorf("apiVersion and kind of %T are unknown; set them in the object: %w", obj, err)
		}
		gvk = known
	}
	content, err := jsonconv.ToContent(obj)
	if err != nil {
		return nil, fmt.Errorf("converting a %T: %w", obj, err)
	}
	content["apiVersion"], content["kind"] = gvk.GroupVersion().String(), gvk.Kind
	return content, nil
}

func kindOf(obj runtime.Object) (schema.GroupVersionKind, error) {
	if gvk, ok := customTypes.Load(reflect.TypeOf(obj)); ok {
		return gvk.(schema.GroupVersionKind), nil
	}
	known, _, err := builtin.Scheme.ObjectKinds(obj)
	if err != nil {
		return schema.GroupVersionKind{}, err
	}
	return known[0], nil
}
