package apiserver

import (
	"encoding/json"
	"maps"
	"net/http"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apiserver/pkg/endpoints/handlers/negotiation"

	"github.com/vmreplay/vmreplay/sim/engine"
)

// A patcher applies one type of patch and gives the object that results, which may be
// shared. It modifies nothing that it is given.
type patcher func(old *Object, data []byte) (map[string]any, error)

// patcher is nil for the types that a kind does not take.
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

// Patch changes a part of an object, or of its subresource ("status"). Server-side
// apply creates an object that is not there.
func (s *Server) Patch(ref engine.Ref, pt types.PatchType, data []byte, subresource string) (*Object, error) {
	res, err := s.kind(ref.Kind)
	if err != nil {
		return nil, err
	}
	o, _, err := s.patch(res, ref, pt, data, write{subresource: subresource, manager: directManager})
	return o, err
}

// patch also says whether the object was created.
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

// unsupportedPatchType is a 415; built-in kinds say less in it.
func unsupportedPatchType(res *resource) error {
	if res.custom {
		return negotiation.NewUnsupportedMediaTypeError([]string{string(types.JSONPatchType), string(types.MergePatchType), string(types.ApplyPatchType)})
	}
	return statusError(http.StatusUnsupportedMediaType, metav1.StatusReasonUnsupportedMediaType, "415: Unsupported Media Type")
}

// applyMergePatch applies RFC 7386.
func applyMergePatch(old *Object, data []byte) (map[string]any, error) {
	patch, err := decodePatch(data)
	if err != nil {
		return nil, err
	}
	return merge(old.content, patch), nil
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

// merge gives target changed by patch, sharing what stays the same.
func merge(target, patch map[string]any) map[string]any {
	merged := make(map[string]any, len(target)+len(patch))
	maps.Copy(merged, target)
	for k, v := range patch {
		inner, ok := v.(map[string]any)
		switch {
		case v == nil:
			delete(merged, k)
		case ok:
			merged[k] = merge(child(target, k), inner)
		default:
			merged[k] = v
		}
	}
	return merged
}
