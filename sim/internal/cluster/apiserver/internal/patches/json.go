package patches

import (
	"encoding/json"
	"fmt"
	"maps"

	jsonpatch "gopkg.in/evanphx/json-patch.v4"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/apireply"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/objectstore"
	"github.com/vmreplay/vmreplay/sim/internal/util/memo"
)

// maxJSONPatchOperations is kube-apiserver's limit.
const maxJSONPatchOperations = 10_000

// jsonPatchResults caches results by object and patch. Runs of one scenario apply the same patches
// thousands of times, and the library decodes and encodes the whole object each time.
var jsonPatchResults memo.Memo[[2]memo.Hash, map[string]any]

func applyCachedJSONPatch(old *objectstore.Object, data []byte) (map[string]any, error) {
	content, err := jsonPatchResults.Get([2]memo.Hash{memo.Text(old.JSON()), memo.Text(data)}, func() (map[string]any, error) { return ApplyJSON(old, data) })
	return maps.Clone(content), err // the caller may set apiVersion and kind
}

// ApplyJSON applies an RFC 6902 patch. If an operation fails, such as a test or a missing
// path, it returns a 422 and the object is unchanged.
func ApplyJSON(old *objectstore.Object, data []byte) (map[string]any, error) {
	if !json.Valid(data) {
		return nil, errNoJSON
	}
	patch, err := jsonpatch.DecodePatch(data)
	if err != nil {
		return nil, apireply.BadRequest("error decoding patch: %v", err)
	}
	if len(patch) > maxJSONPatchOperations {
		return nil, apierrors.NewRequestEntityTooLargeError(fmt.Sprintf(
			"The allowed maximum operations in a JSON patch is %d, got %d", maxJSONPatchOperations, len(patch)))
	}
	changed, err := patch.Apply(old.JSON())
	if err != nil {
		return nil, apireply.Unprocessable(err)
	}
	return jsonmap.Decode(changed)
}
