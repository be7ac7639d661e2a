package apiserver

import (
	"errors"
	"net/http"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/mergepatch"
	"k8s.io/apimachinery/pkg/util/strategicpatch"

	"github.com/vmreplay/vmreplay/sim/apiserver/internal/outline"
)

// applyStrategicPatch applies a strategic merge patch, which merges lists by the keys that the Go
// type declares. Custom resources have no such type and do not support it.
func applyStrategicPatch(old *Object, data []byte) (map[string]any, error) {
	patch, err := decodePatch(data)
	if err != nil {
		return nil, err
	}
	// Pass a deep copy, because the strategicpatch library modifies its arguments.
	merged, err := strategicpatch.StrategicMergeMapPatch(copyForPatch(old), patch, old.res.New())
	switch {
	case err == nil:
		return merged, nil
	case errors.Is(err, mergepatch.ErrBadJSONDoc), errors.Is(err, mergepatch.ErrBadPatchFormatForPrimitiveList),
		errors.Is(err, mergepatch.ErrBadPatchFormatForRetainKeys), errors.Is(err, mergepatch.ErrBadPatchFormatForSetElementOrderList),
		errors.Is(err, mergepatch.ErrUnsupportedStrategicMergePatchFormat):
		return nil, apierrors.NewBadRequest(err.Error())
	case errors.Is(err, mergepatch.ErrNoListOfLists), mergepatch.IsPreconditionFailed(err):
		return nil, unprocessable(err)
	}
	return nil, apierrors.NewGenericServerResponse(http.StatusInternalServerError, "", old.res.gr, old.ref.Name, err.Error(), 0, false)
}

// copyForPatch returns a deep copy of an object's content. The copy shares the entries of managedFields, and those of
// a CRD's spec.versions, which hold the schemas: these lists have no merge key, so a patch can only replace them.
func copyForPatch(o *Object) map[string]any {
	content := withManagedFields(o.content, nil)
	if o.res.gk == crdKind {
		rest := runtime.DeepCopyJSON(outline.WithVersions(content, nil))
		content = outline.WithVersions(rest, slices.Clone(outline.Versions(content)))
	} else {
		content = runtime.DeepCopyJSON(content)
	}
	setEntries(child(content, "metadata"), slices.Clone(managedEntriesOf(o.content)))
	return content
}
