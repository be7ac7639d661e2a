package kind

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"sync"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/json"

	"github.com/vmreplay/vmreplay/sim/internal/util/jsonconv"
	"github.com/vmreplay/vmreplay/sim/internal/util/memo"
)

// A State is an object's content without its run-specific metadata. Runs of one scenario pass
// through the same states and share them, so a State must not be modified.
type State struct {
	// Content is the object as decoded JSON, without the run-specific metadata fields listed in
	// Own.
	Content map[string]any
	// TellsTime is set if Content contains Now, the placeholder for the time of the write.
	TellsTime bool
	// ID is a hash of the content, so equal states have equal IDs.
	ID memo.Hash

	once  sync.Once
	typed runtime.Object
	err   error
}

// Own lists the run-specific metadata fields. Rules neither read nor write them.
var Own = []string{"resourceVersion", "creationTimestamp", "managedFields"}

// SystemFields are the metadata fields that a client cannot set on create.
var SystemFields = []string{"uid", "creationTimestamp", "deletionTimestamp", "deletionGracePeriodSeconds", "selfLink", "resourceVersion"}

// Now is the placeholder in a State for the time of the write.
const Now = "now"

// Typed returns the state decoded into the Go type that empty returns. It decodes only once.
func (s *State) Typed(empty func() runtime.Object) (runtime.Object, error) {
	s.once.Do(func() { s.typed, s.err = Typed(s.Content, empty) })
	return s.typed, s.err
}

// Typed decodes content into a Go type. The error is a 400 that names the field
// that does not fit.
func Typed(content map[string]any, empty func() runtime.Object) (runtime.Object, error) {
	object := empty()
	err := jsonconv.FromContent(content, object)
	if err == nil && !hasLargeInteger(content) {
		return object, nil
	}
	// Use the JSON decoder's error: it names the field, and always the same one if several are
	// wrong. It also rejects an integer that overflows its field, which FromContent truncates.
	if named := json.Unmarshal(AppendJSON(nil, content), empty()); named != nil {
		err = named
	}
	if err == nil {
		return object, nil
	}
	gvk := schema.FromAPIVersionAndKind(fmt.Sprint(content["apiVersion"]), fmt.Sprint(content["kind"]))
	return nil, apierrors.NewBadRequest(fmt.Sprintf("%s in version %q cannot be handled as a %s: %v", gvk.Kind, gvk.Version, gvk.Kind, err))
}

// hasLargeInteger reports whether decoded JSON has an integer that needs more than 32 bits.
func hasLargeInteger(value any) bool {
	switch v := value.(type) {
	case int64:
		return v < math.MinInt32 || v > math.MaxInt32
	case []any:
		return slices.ContainsFunc(v, hasLargeInteger)
	case map[string]any:
		for _, field := range v {
			if hasLargeInteger(field) {
				return true
			}
		}
	}
	return false
}

// Identify returns the hash of content, ignoring run-specific metadata.
func Identify(content map[string]any) memo.Hash { return memo.Content(withoutRunMetadata(content)) }

// withoutRunMetadata returns content without the run-specific metadata fields listed in Own.
func withoutRunMetadata(content map[string]any) map[string]any {
	meta, _ := content["metadata"].(map[string]any)
	lacksAll := true
	for _, key := range Own {
		_, has := meta[key]
		lacksAll = lacksAll && !has
	}
	if lacksAll {
		return content
	}
	content, meta = maps.Clone(content), maps.Clone(meta)
	for _, key := range Own {
		delete(meta, key)
	}
	content["metadata"] = meta
	return content
}
