package patches

import (
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/objectstore"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
)

// applyMergePatch applies an RFC 7386 merge patch.
func applyMergePatch(old *objectstore.Object, data []byte) (map[string]any, error) {
	patch, err := decodePatch(data)
	if err != nil {
		return nil, err
	}
	return jsonobj.MergePatch(old.Content(), patch), nil
}
