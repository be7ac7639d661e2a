package patches

import (
	"errors"
	"net/http"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/mergepatch"
	"k8s.io/apimachinery/pkg/util/strategicpatch"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/builtin"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/apireply"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/objectstore"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/outline"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/ownership"
)

// applyStrategicPatch applies a strategic merge patch, which merges lists by the keys that the Go
// type declares. Custom resources have no such type and do not support it.
func applyStrategicPatch(old *objectstore.Object, data []byte) (map[string]any, error) {
	patch, err := decodePatch(data)
	if err != nil {
		return nil, err
	}
	// Pass a deep copy, because the strategicpatch library modifies its arguments.
	merged, err := strategicpatch.StrategicMergeMapPatch(copyForPatch(old), patch, old.Resource().New())
	switch {
	case err == nil:
		return merged, nil
	case errors.Is(err, mergepatch.ErrBadJSONDoc), errors.Is(err, mergepatch.ErrBadPatchFormatForPrimitiveList),
		errors.Is(err, mergepatch.ErrBadPatchFormatForRetainKeys), errors.Is(err, mergepatch.ErrBadPatchFormatForSetElementOrderList),
		errors.Is(err, mergepatch.ErrUnsupportedStrategicMergePatchFormat):
		return nil, apierrors.NewBadRequest(err.Error())
	case errors.Is(err, mergepatch.ErrNoListOfLists), mergepatch.IsPreconditionFailed(err):
		return nil, apireply.Unprocessable(err)
	}
	return nil, apierrors.NewGenericServerResponse(http.StatusInternalServerError, "", old.Resource().GroupResource, old.Ref().Name, err.Error(), 0, false)
}

// copyForPatch returns a deep copy of an object's content. The copy shares the entries of managedFields, and those of
// a CRD's spec.versions, which hold the schemas: these lists have no merge key, so a patch can only replace them.
func copyForPatch(o *objectstore.Object) map[string]any {
	content := ownership.WithManagedFields(o.Content(), nil)
	if o.Resource().GroupKind == builtin.CRDKind {
		rest := runtime.DeepCopyJSON(outline.WithVersions(content, nil))
		content = outline.WithVersions(rest, slices.Clone(outline.Versions(content)))
	} else {
		content = runtime.DeepCopyJSON(content)
	}
	ownership.SetEntries(jsonmap.Child(content, "metadata"), slices.Clone(ownership.EntriesOf(o.Content())))
	return content
}
