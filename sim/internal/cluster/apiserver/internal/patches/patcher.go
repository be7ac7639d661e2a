// Package patches applies JSON patches, merge patches and strategic merge patches. Server-side apply is in package
// ownership.
package patches

import (
	"encoding/json"
	"net/http"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apiserver/pkg/endpoints/handlers/negotiation"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/apireply"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/catalog"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/objectstore"
)

// A PatchFunc applies one type of patch without modifying its arguments. The result may share data
// with them.
type PatchFunc func(old *objectstore.Object, data []byte) (map[string]any, error)

// For returns nil if the kind does not support the patch type.
func For(r *catalog.KindVersion, pt types.PatchType) PatchFunc {
	switch {
	case pt == types.JSONPatchType:
		return applyCachedJSONPatch
	case pt == types.MergePatchType:
		return applyMergePatch
	case pt == types.StrategicMergePatchType && !r.IsCustom:
		return applyStrategicPatch
	}
	return nil
}

// UnsupportedType is the 415 response. It lists the supported types only for custom resources.
func UnsupportedType(res *catalog.KindVersion) error {
	if res.IsCustom {
		return negotiation.NewUnsupportedMediaTypeError([]string{string(types.JSONPatchType), string(types.MergePatchType), string(types.ApplyPatchType)})
	}
	return apireply.StatusError(http.StatusUnsupportedMediaType, metav1.StatusReasonUnsupportedMediaType, "415: Unsupported Media Type")
}

func decodePatch(data []byte) (map[string]any, error) {
	if !json.Valid(data) {
		return nil, errNoJSON
	}
	var patch map[string]any
	if err := utiljson.Unmarshal(data, &patch); err != nil {
		return nil, apireply.BadRequest("error decoding patch: %v", err)
	}
	return patch, nil
}

var errNoJSON = apierrors.NewBadRequest("invalid JSON patch")
