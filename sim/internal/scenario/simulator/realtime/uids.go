package realtime

import (
	"encoding/json"
	"fmt"
	"net/http"

	"k8s.io/apimachinery/pkg/types"
	utiljson "k8s.io/apimachinery/pkg/util/json"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
)

// givenUIDs maps the UIDs that a scenario gives its objects to those that the server has issued instead. With a given
// UID in an owner reference, the garbage collector would find the owner gone.
type givenUIDs map[string]string

// replaceIn replaces the given UIDs in the references below a value, and reports whether it has found any.
func (uids givenUIDs) replaceIn(value any) (found bool) {
	for object := range jsonobj.Objects(value) {
		if given, _ := object["uid"].(string); uids[given] != "" {
			object["uid"] = uids[given]
			found = true
		}
	}
	return found
}

// inPatch returns a patch with the server's UIDs.
func (uids givenUIDs) inPatch(patch []byte) []byte {
	var value any
	if len(uids) == 0 || utiljson.Unmarshal(patch, &value) != nil || !uids.replaceIn(value) {
		return patch
	}
	replaced, _ := json.Marshal(value) // a decoded value can be encoded
	return replaced
}

// noteUID records the UID that the server has issued for a given one, and corrects the dependents that came before
// their owner.
func (a *ServerAPI) noteUID(given, issued string) error {
	if given == "" || a.uids[given] == issued {
		return nil
	}
	a.uids[given] = issued
	for o := range a.All() {
		owners, err := json.Marshal(map[string]any{"metadata": map[string]any{"ownerReferences": fakekit.Field(o.Content(), "metadata", "ownerReferences")}})
		if corrected := a.uids.inPatch(owners); err == nil && string(corrected) != string(owners) {
			_, err = a.exchange(http.MethodPatch, a.Kinds.Path(o.Ref(), ""), string(types.MergePatchType), corrected)
		}
		if err != nil {
			return fmt.Errorf("correcting the owner references of %s: %w", o.Ref(), err)
		}
	}
	return nil
}
