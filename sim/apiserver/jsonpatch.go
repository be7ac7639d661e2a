package apiserver

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"

	jsonpatch "gopkg.in/evanphx/json-patch.v4"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/recent"
)

// maxJSONPatchOperations is kube-apiserver's limit.
const maxJSONPatchOperations = 10_000

// patched has what JSON patches made, by what they were applied to: runs of one story
// apply the same ones thousands of times, and the library decodes and encodes the whole
// object for each.
var jsonPatchResults recent.Memo[[2]recent.Hash, map[string]any]

func applyCachedJSONPatch(old *Object, data []byte) (map[string]any, error) {
	content, err := jsonPatchResults.Get([2]recent.Hash{recent.Text(old.JSON()), recent.Text(data)}, func() (map[string]any, error) { return applyJSONPatch(old, data) })
	return maps.Clone(content), err // who writes it may say its kind in it
}

// applyJSONPatch applies RFC 6902. An operation that fails (a test, a missing path)
// gives 422, and the object stays as it was.
func applyJSONPatch(old *Object, data []byte) (map[string]any, error) {
	if !json.Valid(data) {
		return nil, errNoJSON
	}
	patch, err := jsonpatch.DecodePatch(data)
	if err != nil {
		return nil, badRequest("error decoding patch: %v", err)
	}
	if len(patch) > maxJSONPatchOperations {
		return nil, apierrors.NewRequestEntityTooLargeError(fmt.Sprintf(
			"The allowed maximum operations in a JSON patch is %d, got %d", maxJSONPatchOperations, len(patch)))
	}
	changed, err := patch.Apply(old.JSON())
	if err != nil {
		return nil, unprocessable(err)
	}
	return decodeObject(changed)
}

func unprocessable(err error) error {
	return apierrors.NewGenericServerResponse(http.StatusUnprocessableEntity, "", schema.GroupResource{}, "", err.Error(), 0, false)
}
