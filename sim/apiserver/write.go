package apiserver

import (
	"maps"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/vmreplay/vmreplay/sim/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/util/jsonobj"
)

var metadataPath = field.NewPath("metadata")

// copyForWrite copies the parts of content that a write modifies: the top-level map and the
// metadata. It fills in a missing apiVersion and kind, rejects content of another kind, and drops
// the namespace of a cluster-scoped object.
func (r *resource) copyForWrite(content map[string]any) (object, meta map[string]any, err error) {
	if v := text(content, "apiVersion"); v != "" && v != r.apiVersion {
		return nil, nil, badRequest("the API version in the data (%s) does not match the expected API version (%s)", v, r.apiVersion)
	}
	if k := text(content, "kind"); k != "" && k != r.Kind && r.custom {
		return nil, nil, apierrors.NewInvalid(r.gk, text(child(content, "metadata"), "name"), field.ErrorList{
			field.Invalid(field.NewPath("kind"), k, "must be "+r.Kind)})
	}
	if k := text(content, "kind"); k != "" && k != r.Kind {
		return nil, nil, badRequest("%s in version %q cannot be handled as a %s: the data is of kind %s", k, r.Version, r.Kind, k)
	}
	given, ok := content["metadata"].(map[string]any)
	if !ok && content["metadata"] != nil {
		return nil, nil, badRequest("metadata of a %s: want an object, found %T", r.Kind, content["metadata"])
	}
	object = make(map[string]any, len(content)+3)
	maps.Copy(object, content)
	meta = make(map[string]any, len(given)+5)
	maps.Copy(meta, given)
	object["apiVersion"], object["kind"], object["metadata"] = r.apiVersion, r.Kind, meta
	if r.Internal && strings.Contains(text(meta, "name"), "/") {
		return nil, nil, apierrors.NewInvalid(r.gk, text(meta, "name"), field.ErrorList{
			field.Invalid(metadataPath.Child("name"), text(meta, "name"), "may not contain '/'")})
	}
	if !r.Namespaced {
		delete(meta, "namespace")
	} else if text(meta, "namespace") == "" {
		return nil, nil, badRequest("%s %q: metadata.namespace is missing; the kind is namespaced", r.Kind, text(meta, "name"))
	}
	return object, meta, nil
}

// withRunMetadata returns a state's content with the run-specific metadata, such as
// resourceVersion, added from the argument "own".
func (s *Server) withRunMetadata(state *kind.State, own map[string]any) map[string]any {
	content := maps.Clone(state.Content)
	if state.TellsTime {
		content = s.withCurrentTime(content).(map[string]any)
	}
	meta := make(map[string]any, len(child(content, "metadata"))+len(kind.Own))
	maps.Copy(meta, child(content, "metadata"))
	for _, key := range kind.Own {
		set(meta, key, own[key])
	}
	content["metadata"] = meta
	return content
}

// withCurrentTime returns a copy of v with each kind.Now placeholder replaced by the current time.
func (s *Server) withCurrentTime(v any) any {
	return jsonobj.MapLeaves(v, func(leaf any) any {
		if text, _ := leaf.(string); text == kind.Now {
			return s.now()
		}
		return leaf
	})
}
