package apiserver

import (
	"encoding/json"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apiserver/pkg/endpoints/handlers/negotiation"

	"github.com/vmreplay/vmreplay/sim/apiserver/builtin"
	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/recent"
)

// A bodyKey identifies a request body in decodedBodies.
type bodyKey struct {
	recent.Hash
	schema.GroupVersionKind
	contentType string
}

// decodedBodies caches decoded request bodies across all runs of the process, since most runs send
// the same ones.
var decodedBodies recent.Memo[bodyKey, map[string]any]

// decodeBody decodes the object in a request body. The result is shared and must not be modified.
func decodeBody(res *resource, contentType string, text []byte) (map[string]any, error) {
	this := bodyKey{recent.Text(text), res.gk.WithVersion(res.Version), contentType}
	return decodedBodies.Get(this, func() (map[string]any, error) { return decodeUncached(res, contentType, text) })
}

// decodeUncached decodes a body by its content type. Custom resources do not support protobuf.
func decodeUncached(res *resource, contentType string, body []byte) (map[string]any, error) {
	switch mediaType(contentType) {
	case "", runtime.ContentTypeJSON:
		return decodeObject(body)
	case runtime.ContentTypeYAML:
		return decodeYAML(body)
	case runtime.ContentTypeProtobuf:
		if !res.custom {
			return decodeProtobuf(res, body)
		}
	}
	return nil, negotiation.NewUnsupportedMediaTypeError(bodyTypes(res))
}

// JSON implements engine.Server.
func (s *Server) JSON(r *engine.Request) ([]byte, error) {
	to := s.route(r)
	if to.res == nil {
		return r.Body, nil
	}
	content, err := decodeBody(to.res, r.Header["Content-Type"], r.Body)
	if err != nil {
		return nil, err
	}
	return json.Marshal(content)
}

func bodyTypes(res *resource) []string {
	if res.custom {
		return []string{runtime.ContentTypeJSON, runtime.ContentTypeYAML}
	}
	return []string{runtime.ContentTypeJSON, runtime.ContentTypeYAML, runtime.ContentTypeProtobuf}
}

// mediaType strips the parameters from a Content-Type.
func mediaType(contentType string) string {
	name, _, _ := strings.Cut(contentType, ";")
	return strings.TrimSpace(name)
}

func decodeObject(body []byte) (map[string]any, error) {
	var object map[string]any
	if err := utiljson.Unmarshal(body, &object); err != nil {
		return nil, badRequest("error decoding the body as JSON: %v", err)
	}
	if object == nil { // treat "null" as an empty object
		object = map[string]any{}
	}
	return object, nil
}

func decodeProtobuf(res *resource, body []byte) (map[string]any, error) {
	gvk := res.gk.WithVersion(res.Version)
	typed, got, err := codecs.UniversalDeserializer().Decode(body, &gvk, nil)
	if err != nil {
		return nil, badRequest("error decoding the body: %v", err)
	}
	if got.Kind != gvk.Kind {
		return nil, badRequest("%s in version %q cannot be handled as a %s", got.Kind, gvk.Version, gvk.Kind)
	}
	typed.GetObjectKind().SetGroupVersionKind(gvk)
	content, err := toSharedContent(typed)
	if err != nil {
		return nil, apierrors.NewBadRequest(err.Error())
	}
	return content, nil
}

// toSharedContent is like toContent, but the result shares its field sets with other objects. It modifies typed.
func toSharedContent(typed runtime.Object) (map[string]any, error) {
	meta, ok := typed.(metav1.Object)
	if !ok || len(meta.GetManagedFields()) == 0 {
		return toContent(typed)
	}
	entries, err := encodeManagedEntries(meta.GetManagedFields())
	if err != nil {
		return toContent(typed) // it words the error
	}
	meta.SetManagedFields(nil)
	content, err := toContent(typed)
	if err != nil {
		return nil, err
	}
	set(content, "metadata", with(child(content, "metadata"), "managedFields", entries))
	return content, nil
}

var codecs = serializer.NewCodecFactory(builtin.Scheme)
