package oracle

import (
	"encoding/base64"
	"reflect"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
)

// onlyDataChanged reports whether all edits are of Secrets and ConfigMaps that another object refers to.
// Creating another object again as it was is no edit.
func (h *userHistory) onlyDataChanged() bool {
	live := h.live()
	edited := slices.DeleteFunc(slices.Clone(live), func(m *manifest) bool { return len(m.edits) == 0 || !isData(m) && h.onlyRecreates(m) })
	return len(edited) > 0 && !slices.ContainsFunc(edited, func(data *manifest) bool {
		return !isData(data) || !slices.ContainsFunc(live, func(m *manifest) bool { return m.refersTo(data) })
	})
}

func isData(m *manifest) bool { return m.ref.Kind == "Secret" || m.ref.Kind == "ConfigMap" }

// onlyRecreates reports whether the user only deletes an object and creates it again with its first manifest.
func (h *userHistory) onlyRecreates(m *manifest) bool {
	deletions := slices.DeleteFunc(slices.Clone(h.deletions), func(d deletion) bool { return d.object.Ref != m.ref })
	return len(deletions) == len(m.edits) && reflect.DeepEqual(m.initial, m.final)
}

// replacedData returns the values that Secrets and ConfigMaps had before the user edited them, if another object refers
// to them. A value of a Secret is there both encoded and decoded.
func (h *userHistory) replacedData() (all []string) {
	live := h.live()
	for _, data := range live {
		if !isData(data) || !slices.ContainsFunc(live, func(m *manifest) bool { return m.refersTo(data) }) {
			continue
		}
		for _, field := range []string{"data", "stringData"} {
			for key, value := range jsonobj.Map(data.initial, field) {
				text, _ := value.(string)
				if text == "" || jsonobj.String(data.final, field, key) == text {
					continue
				}
				all = append(all, text)
				if decoded, err := base64.StdEncoding.DecodeString(text); err == nil && data.ref.Kind == "Secret" {
					all = append(all, string(decoded))
				}
			}
		}
	}
	return all
}

// isCopyOfAny reports whether a field differs because it still holds one of the values.
func isCopyOfAny(d state.Diff, values []string) bool {
	found, _ := d.Found.(string)
	expected, _ := d.Expected.(string)
	return slices.ContainsFunc(values, func(v string) bool { return state.HasWord(found, v, nil) && !state.HasWord(expected, v, nil) })
}
