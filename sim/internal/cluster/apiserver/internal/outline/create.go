package outline

import (
	"sync"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/emulation"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/util/frozen"
	"github.com/vmreplay/vmreplay/sim/internal/util/memo"
)

// A releaseKey is a SchemaKey in one release of Kubernetes, which decides what a valid schema is.
type releaseKey struct {
	release emulation.Release
	schemas memo.Hash
}

func releaseKeyOf(definition map[string]any) releaseKey {
	return releaseKey{emulation.Current(), SchemaKey(definition)}
}

// validVersions holds the defaulted spec.versions of the CRDs that have passed validation without a warning.
var validVersions sync.Map // releaseKey -> []any

// Create defaults and validates a new CRD as rules.Create does, but skips schemas that have passed before. The cache of
// the rules does not suffice, because each seed gives a CRD another UID and another CA bundle.
func Create(rules *kind.Rules, definition map[string]any) (kind.Result, error) {
	key := releaseKeyOf(definition)
	if versions, isValid := validVersions.Load(key); isValid {
		result, err := rules.Create(Of(definition), nil)
		if err == nil { // otherwise the whole CRD is validated, because the error may quote it
			result.State = rules.State(WithVersions(result.Content, versions.([]any)))
			return result, nil
		}
	}
	result, err := rules.Create(definition, nil)
	if err == nil && len(result.Warnings) == 0 {
		frozen.Freeze(result.Content)
		validVersions.Store(key, Versions(result.Content))
		validVersions.Store(releaseKeyOf(result.Content), Versions(result.Content))
	}
	return result, err
}
