package httpbody

import (
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apiserver/pkg/endpoints/handlers/negotiation"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/builtin"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/apireply"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/catalog"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/ownership"
	"github.com/vmreplay/vmreplay/sim/internal/util/memo"
)

// A bodyKey identifies a request body in decodedBodies.
type bodyKey struct {
	memo.Hash
	schema.GroupVersionKind
	contentType string
}

// decodedBodies caches decoded request bodies across all runs of the process, since most runs send
// the same ones.
var decodedBodies memo.Memo[bodyKey, map[string]any]

// Decode decodes the object in a request body. The result is shared and must not be modified.
func Decode(res *catalog.KindVersion, contentType string, text []byte) (map[string]any, error) {
	this := bodyKey{memo.Text(text), res.GroupKind.WithVersion(res.Version), contentType}
	return decodedBodies.Get(this, func() (map[string]any, error) { return decodeUncached(res, contentType, text) })
}

// decodeUncached decodes a body by its content type. Custom resources do not support protobuf.
func decodeUncached(res *catalog.KindVersion, contentType string, body []byte) (map[string]any, error) {
	switch apireply.MediaType(contentType) {
	case "", runtime.ContentTypeJSON:
		return jsonmap.Decode(body)
	case runtime.ContentTypeYAML:
		return jsonmap.DecodeYAML(body)
	case runtime.ContentTypeProtobuf:
		if !res.IsCustom {
			return decodeProtobuf(res, body)
		}
	}
	return nil, negotiation.NewUnsupportedMediaTypeError(bodyTypes(res))
}

func bodyTypes(res *catalog.KindVersion) []string {
	if res.IsCustom {
		return []string{runtime.ContentTypeJSON, runtime.ContentTypeYAML}
	}
	return []string{runtime.ContentTypeJSON, runtime.ContentTypeYAML, runtime.ContentTypeProtobuf}
}

func decodeProtobuf(res *catalog.KindVersion, body []byte) (map[string]any, error) {
	gvk := res.GroupKind.WithVersion(res.Version)
	typed, got, err := codecs.UniversalDeserializer().Decode(body, &gvk, nil)
	if err != nil {
		return nil, apireply.BadRequest("error decoding the body: %v", err)
	}
	if got.Kind != gvk.Kind {
		return nil, apireply.BadRequest("%s in version %q cannot be handled as a %s", got.Kind, gvk.Version, gvk.Kind)
	}
	typed.GetObjectKind().SetGroupVersionKind(gvk)
	content, err := toSharedContent(typed)
	if err != nil {
		return nil, apierrors.NewBadRequest(err.Error())
	}
	return content, nil
}

// toSharedContent is like FromTyped, but the result shares its field sets with other objects. It modifies typed.
func toSharedContent(typed runtime.Object) (map[string]any, error) {
	meta, ok := typed.(metav1.Object)
	if !ok || len(meta.GetManagedFields()) == 0 {
		return jsonmap.FromTyped(typed)
	}
	entries, err := ownership.EncodeEntries(meta.GetManagedFields())
	if err != nil {
		return jsonmap.FromTyped(typed) // it words the error
	}
	meta.SetManagedFields(nil)
	content, err := jsonmap.FromTyped(typed)
	if err != nil {
		return nil, err
	}
	jsonmap.Set(content, "metadata", jsonmap.With(jsonmap.Child(content, "metadata"), "managedFields", entries))
	return content, nil
}

var codecs = serializer.NewCodecFactory(builtin.Scheme)
