package ownership

import (
	"reflect"
	"unsafe"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	utiljson "k8s.io/apimachinery/pkg/util/json"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/util/jsonconv"
	"github.com/vmreplay/vmreplay/sim/internal/util/memo"
)

// The field sets in managedFields are often larger than the rest of an object, but they rarely change, and similar
// objects have equal ones. Each set is therefore decoded once and encoded once.

// fieldSetTexts is keyed by the address of a map. The key keeps the map alive, so no other map can get its address.
var fieldSetTexts memo.Memo[unsafe.Pointer, []byte]

// FieldSetText returns the JSON of a fieldsV1. Neither the set nor the result may be modified afterwards.
func FieldSetText(set map[string]any) []byte {
	encoded, _ := fieldSetTexts.Get(reflect.ValueOf(set).UnsafePointer(), func() ([]byte, error) { return kind.AppendJSON(nil, set), nil })
	return encoded
}

var fieldSets memo.Memo[memo.Hash, map[string]any]

// decodeFieldSet returns the content of a fieldsV1, or nil if the text is no JSON object. The result must not be modified.
func decodeFieldSet(text []byte) map[string]any {
	set, _ := fieldSets.Get(memo.Text(text), func() (map[string]any, error) {
		var decoded map[string]any
		if err := utiljson.Unmarshal(text, &decoded); err != nil {
			return nil, err
		}
		return decoded, nil
	})
	return set
}

// WithFieldSetTexts returns a stand-in for content that kind.AppendJSON encodes faster.
func WithFieldSetTexts(content map[string]any) map[string]any {
	entries := EntriesOf(content)
	if len(entries) == 0 {
		return content
	}
	encoded := make([]any, len(entries))
	for i, e := range entries {
		encoded[i] = e
		if set := jsonmap.Child(jsonmap.AsMap(e), "fieldsV1"); set != nil {
			encoded[i] = jsonmap.With(jsonmap.AsMap(e), "fieldsV1", jsonconv.Raw(FieldSetText(set)))
		}
	}
	return WithManagedFields(content, encoded)
}

// WithManagedFields returns content with other managedFields, or without any for nil. It copies only the top-level
// map and the metadata.
func WithManagedFields(content map[string]any, entries any) map[string]any {
	return jsonmap.With(content, "metadata", jsonmap.With(jsonmap.Child(content, "metadata"), "managedFields", entries))
}

// hashEntries returns a hash of managedFields that ignores their times.
func hashEntries(entries []any) memo.Hash {
	var all memo.Hash
	for _, e := range entries {
		var sum memo.Hash
		for key, value := range jsonmap.AsMap(e) {
			if set := jsonmap.AsMap(value); set != nil {
				sum += hashMember(key, memo.Text(FieldSetText(set)))
			} else if key != "time" {
				sum += hashMember(key, memo.Content(value))
			}
		}
		all = hashPair(all, sum)
	}
	return all
}

// DecodeEntries converts managedFields to their Go type.
func DecodeEntries(entries []any) ([]metav1.ManagedFieldsEntry, error) {
	decoded := make([]metav1.ManagedFieldsEntry, len(entries))
	for i, e := range entries {
		entry := jsonmap.AsMap(e)
		set := jsonmap.Child(entry, "fieldsV1")
		if set != nil {
			entry = jsonmap.With(entry, "fieldsV1", nil)
		}
		if err := jsonconv.FromContent(entry, &decoded[i]); err != nil {
			return nil, err
		}
		if set != nil {
			decoded[i].FieldsV1 = &metav1.FieldsV1{}
			decoded[i].FieldsV1.SetRawBytes(FieldSetText(set))
		}
	}
	return decoded, nil
}

// EncodeEntries converts managedFields to content. The field sets are shared and must not be modified.
func EncodeEntries(entries []metav1.ManagedFieldsEntry) ([]any, error) {
	encoded := make([]any, len(entries))
	for i, entry := range entries {
		set := decodeFieldSet(entry.FieldsV1.GetRawBytes())
		if set != nil {
			entry.FieldsV1 = nil
		}
		content, err := jsonconv.ToContent(&entry)
		if err != nil {
			return nil, err
		}
		if set != nil {
			content["fieldsV1"] = set
		}
		encoded[i] = content
	}
	return encoded, nil
}

// EntriesOf returns the managedFields of an object.
func EntriesOf(content map[string]any) []any {
	entries, _ := jsonmap.Child(content, "metadata")["managedFields"].([]any)
	return entries
}

// SetEntries sets the managedFields in metadata, which must not be shared. An empty list removes them.
func SetEntries(meta map[string]any, entries []any) {
	if meta["managedFields"] = entries; len(entries) == 0 {
		delete(meta, "managedFields")
	}
}
