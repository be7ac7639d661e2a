// Package versioned converts objects of built-in kinds between their API versions and Kubernetes' internal types. Package
// builtin registers the kinds.
package versioned

import (
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/kubernetes/pkg/api/legacyscheme"
	"sigs.k8s.io/json"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/util/jsonconv"
)

// A BuiltinCodec translates between decoded JSON of one version and the internal Go types
// that strategies work on.
type BuiltinCodec schema.GroupVersionKind

func (c BuiltinCodec) gvk() schema.GroupVersionKind { return schema.GroupVersionKind(c) }

// New returns an empty object of a built-in kind.
func New(gvk schema.GroupVersionKind) runtime.Object {
	object, err := legacyscheme.Scheme.New(gvk)
	if err != nil {
		panic("builtin: " + err.Error())
	}
	return object
}

// Decode implements kind.Codec.
func (c BuiltinCodec) Decode(content map[string]any) (runtime.Object, error) {
	object, err := kind.Typed(content, func() runtime.Object { return New(c.gvk()) })
	if err != nil {
		return nil, err
	}
	legacyscheme.Scheme.Default(object)
	// The unsafe conversion keeps maps shared. A Job's labels and those of its pod template are one
	// map, to which the Job strategy adds more.
	return legacyscheme.Scheme.UnsafeConvertToVersion(object, runtime.InternalGroupVersioner)
}

// Encode implements kind.Codec.
func (c BuiltinCodec) Encode(object runtime.Object) (map[string]any, error) {
	versioned, err := legacyscheme.Scheme.ConvertToVersion(object, c.gvk().GroupVersion())
	if err != nil {
		return nil, err
	}
	legacyscheme.Scheme.Default(versioned) // apply defaults, as kube-apiserver does when it reads from etcd
	content, err := jsonconv.ToContent(versioned)
	if err != nil {
		return nil, err
	}
	content["apiVersion"], content["kind"] = c.gvk().GroupVersion().String(), c.Kind
	return content, nil
}

// NewView returns the conversions that serve objects of the storage version in another API version.
func NewView(stored, shown schema.GroupVersionKind) kind.View {
	return kind.View{Group: shown.Group, Version: shown.Version, New: func() runtime.Object { return New(shown) }, In: convert(shown, stored), Out: convert(stored, shown)}
}

func convert(from, to schema.GroupVersionKind) func(map[string]any) (map[string]any, error) {
	return func(content map[string]any) (map[string]any, error) {
		object, err := BuiltinCodec(from).Decode(content)
		if err != nil {
			return nil, err
		}
		return BuiltinCodec(to).Encode(object)
	}
}

// Odd implements kind.Codec.
func (c BuiltinCodec) Odd(text []byte) []string {
	problems, err := json.UnmarshalStrict(text, New(c.gvk()))
	if err != nil {
		return nil // decoding rejects the object with this error
	}
	var all []string
	for _, o := range problems {
		all = append(all, o.Error())
	}
	return all
}
