package apiserver

import (
	"encoding/json"
	"net/http"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apiserver/pkg/endpoints/handlers/negotiation"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/util/jsonobj"
)

// A patcher applies one type of patch without modifying its arguments. The result may share data
// with them.
type patcher func(old *Object, data []byte) (map[string]any, error)

// patcher returns nil if the kind does not support the patch type.
func (r *resource) patcher(pt types.PatchType) patcher {
	switch {
	case pt == types.JSONPatchType:
		return applyCachedJSONPatch
	case pt == types.MergePatchType:
		return applyMergePatch
	case pt == types.StrategicMergePatchType && !r.custom:
		return applyStrategicPatch
	}
	return nil
}

// Patch patches an object or one of its subresources, such as "status". Server-side apply creates a
// missing object.
func (s *Server) Patch(ref engine.Ref, pt types.PatchType, data []byte, subresource string) (*Object, error) {
	res, err := s.kind(ref.Kind)
	if err != nil {
		return nil, err
	}
	if o := s.store(res).get(ref.Key()); o != nil && res.custom && pt != types.ApplyPatchType {
		res = o.res // the patch names no version, so it is for the one that Get returns
	}
	o, _, err := s.patch(res, ref, pt, data, write{subresource: subresource, manager: directManager})
	return o, err
}

// patch is Patch for requests. It also reports whether the object was created.
func (s *Server) patch(res *resource, ref engine.Ref, pt types.PatchType, data []byte, w write) (o *Object, created bool, err error) {
	if pt == types.ApplyPatchType {
		return s.apply(res, ref, data, w)
	}
	apply := res.patcher(pt)
	if apply == nil {
		return nil, false, unsupportedPatchType(res)
	}
	old, err := s.find(res, ref, w.subresource)
	if err != nil {
		return nil, false, err
	}
	shown, err := w.at.toServedVersion(old)
	if err != nil {
		return nil, false, err
	}
	content, err := apply(shown, data)
	if err == nil && w.at.view != nil {
		content, err = w.at.view.In(content)
	}
	if err != nil {
		return nil, false, err
	}
	if w.query != nil {
		if err := w.query.checkPatched(res, pt, data, content); err != nil {
			return nil, false, err
		}
	}
	o, err = s.update(old, content, w)
	return o, false, err
}

// unsupportedPatchType is the 415 response. It lists the supported types only for custom resources.
func unsupportedPatchType(res *resource) error {
	if res.custom {
		return negotiation.NewUnsupportedMediaTypeError([]string{string(types.JSONPatchType), string(types.MergePatchType), string(types.ApplyPatchType)})
	}
	return statusError(http.StatusUnsupportedMediaType, metav1.StatusReasonUnsupportedMediaType, "415: Unsupported Media Type")
}

// applyMergePatch applies an RFC 7386 merge patch.
func applyMergePatch(old *Object, data []byte) (map[string]any, error) {
	patch, err := decodePatch(data)
	if err != nil {
		return nil, err
	}
	return jsonobj.MergePatch(old.content, patch), nil
}

func decodePatch(data []byte) (map[string]any, error) {
	if !json.Valid(data) {
		return nil, errNoJSON
	}
	var patch map[string]any
	if err := utiljson.Unmarshal(data, &patch); err != nil {
		return nil, badRequest("error decoding patch: %v", err)
	}
	return patch, nil
}

var errNoJSON = apierrors.NewBadRequest("invalid JSON patch")
