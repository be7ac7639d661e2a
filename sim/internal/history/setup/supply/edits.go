package supply

import (
	"cmp"
	"iter"
	"maps"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// lookupsIn returns what the code of a run has looked up in a map of any object, such as Data. It calls code only for a
// run that has recorded its blocks, because reading the source is slow.
func lookupsIn(field string, code func() *coverage.Codebase, run *run.Result) []coverage.Lookup {
	if len(run.Blocks) == 0 {
		return nil
	}
	return code().Lookups(run.Blocks, field)
}

// DataKeys returns the keys that the code of a run has looked up in Secrets and ConfigMaps.
func DataKeys(code func() *coverage.Codebase, run *run.Result) (keys []string) {
	for _, lookup := range lookupsIn("Data", code, run) {
		if objects.IsDataKey(lookup.Key) {
			keys = append(keys, lookup.Key)
		}
	}
	return keys
}

// LabelsInCode yields the labels that the code of a run has looked up, each with the value that the code compares it
// with, or else with "true".
func LabelsInCode(code func() *coverage.Codebase, run *run.Result) iter.Seq2[string, string] {
	return func(yield func(key, value string) bool) {
		for _, lookup := range lookupsIn("Labels", code, run) {
			if !yield(lookup.Key, cmp.Or(lookup.Value, "true")) {
				return
			}
		}
	}
}

// An InputEdit gives a copy of an object other content, and describes the change. The description is "" if nothing changes.
type InputEdit func(objects.RepositoryObject) (_ objects.RepositoryObject, description string)

// WithType gives a Secret the type that the words of an error name, and the keys of that type.
func WithType(words map[string]bool) InputEdit {
	secretType, keys := objects.SecretTypeNamed(words)
	return func(o objects.RepositoryObject) (objects.RepositoryObject, string) {
		if o.GetKind() != "Secret" || secretType == "" || o.Object["type"] == secretType {
			return o, ""
		}
		o = o.WithKeys(keys...)
		o.Object["type"] = secretType
		return o, "the type " + secretType
	}
}

// WithKeys adds a placeholder for each of some keys that a Secret or ConfigMap lacks.
func WithKeys(keys []string) InputEdit {
	return func(o objects.RepositoryObject) (objects.RepositoryObject, string) {
		present := o.Data()
		lacking := slices.DeleteFunc(slices.Clone(keys), func(key string) bool {
			_, has := present[key]
			return has
		})
		if !o.HoldsData() || len(lacking) == 0 {
			return o, ""
		}
		return o.WithKeys(lacking...), "the keys " + strings.Join(lacking, ", ")
	}
}

// WithValue gives a value to those of the keys that still have a placeholder.
func WithValue(keys []string, value string) InputEdit {
	return func(o objects.RepositoryObject) (objects.RepositoryObject, string) {
		values := map[string]string{}
		for _, key := range keys {
			if o.HoldsData() && o.HasPlaceholder(key) {
				values[key] = value
			}
		}
		if len(values) == 0 {
			return o, ""
		}
		return o.WithData(values), "the value " + value + " of " + strings.Join(slices.Sorted(maps.Keys(values)), ", ")
	}
}
