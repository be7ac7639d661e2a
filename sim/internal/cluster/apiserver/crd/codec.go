package crd

import (
	"fmt"

	structuralschema "k8s.io/apiextensions-apiserver/pkg/apiserver/schema"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/defaulting"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/objectmeta"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/pruning"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/json"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/util/jsonconv"
	"github.com/vmreplay/vmreplay/sim/internal/util/memo"
)

// A codec defaults and prunes content with the schema of its version, if there is one.
type codec struct {
	gvk       schema.GroupVersionKind
	schema    *structuralschema.Structural
	defaults  *structuralschema.Structural // the part of schema that has defaults
	embedded  *structuralschema.Structural // the part of schema that has embedded resources
	storage   bool                         // this is the storage version
	goType    func() runtime.Object        // the Go type that content must fit, if any
	schemaErr error                        // if set, every Decode fails with it
}

func newCodec(gvk schema.GroupVersionKind, s *structuralschema.Structural, storage bool) codec {
	return codec{gvk: gvk, schema: s, defaults: subschema(s, hasDefault), embedded: subschema(s, isEmbeddedResource), storage: storage}
}

func (c codec) decodeError(err error) error {
	return apierrors.NewBadRequest(fmt.Sprintf("%s in version %q cannot be handled as a %s: %v", c.gvk.Kind, c.gvk.Version, c.gvk.Kind, err))
}

// Decode implements kind.Codec.
func (c codec) Decode(content map[string]any) (runtime.Object, error) {
	if c.schemaErr != nil {
		return nil, c.schemaErr
	}
	if c.goType != nil {
		if _, err := kind.Typed(content, c.goType); err != nil {
			return nil, err
		}
	}
	content = runtime.DeepCopyJSON(content)
	if err := c.conform(content, true); err != nil {
		return nil, err
	}
	return &unstructured.Unstructured{Object: content}, nil
}

// conform prunes content in place, and applies the defaults if asked to.
func (c codec) conform(content map[string]any, defaults bool) error {
	given, found := content["metadata"]
	meta, err := coerceMetadata(given)
	if err != nil {
		return c.decodeError(err)
	}
	delete(content, "metadata") // otherwise Coerce would repeat that work
	if c.schema != nil {
		defaulting.PruneNonNullableNullsWithoutDefaults(content, c.schema)
		if defaults {
			defaulting.Default(content, c.defaults)
		}
		pruning.Prune(content, c.schema, true)
		if err := objectmeta.Coerce(nil, content, c.embedded, true, false); err != nil {
			return c.decodeError(err)
		}
	}
	if found {
		content["metadata"] = runtime.DeepCopyJSON(meta)
	}
	return nil
}

// coercedMetadata spares most writes a round trip through JSON, because they leave the metadata as it is.
var coercedMetadata memo.Memo[memo.Hash, map[string]any]

// coerceMetadata returns what an ObjectMeta keeps of the given metadata. The result is shared and must not be modified.
func coerceMetadata(given any) (map[string]any, error) {
	return coercedMetadata.Get(memo.Content(given), func() (map[string]any, error) {
		meta, _, err := objectmeta.GetObjectMeta(map[string]any{"metadata": given}, false)
		if err != nil {
			return nil, err
		}
		return jsonconv.ToContent(meta)
	})
}

// Encode implements kind.Codec. A real server applies the defaults of the storage version whenever it
// reads from storage, so a new object has the default status although its strategy removed the status.
func (c codec) Encode(object runtime.Object) (map[string]any, error) {
	content := object.(*unstructured.Unstructured).Object
	if c.storage {
		defaulting.Default(content, c.defaults)
	}
	return content, nil
}

// Odd implements kind.Codec.
func (c codec) Odd(text []byte) []string {
	var content map[string]any
	problems, err := json.UnmarshalStrict(text, &content)
	if err != nil || c.schema == nil {
		return nil
	}
	var all []string
	for _, o := range problems {
		all = append(all, o.Error())
	}
	track := structuralschema.UnknownFieldPathOptions{TrackUnknownFieldPaths: true}
	for _, path := range pruning.PruneWithOptions(content, c.schema, true, track) {
		all = append(all, fmt.Sprintf("unknown field %q", path))
	}
	return all
}
