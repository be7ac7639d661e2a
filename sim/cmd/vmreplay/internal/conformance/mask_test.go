package conformance

import (
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// A masker removes from a transcript the values that cannot be equal on two servers.
type masker struct {
	managed  bool
	uids     map[string]string
	versions map[uint64]int // maps each resourceVersion of an object to its position in sorted order
}

// masked returns a transcript that is ready for comparison.
func masked(entries []entry, managed bool) []entry {
	m := &masker{managed: managed, uids: map[string]string{}, versions: map[uint64]int{}}
	plain := make([]entry, 0, len(entries))
	var seen []uint64
	for _, e := range entries {
		e.Body = normal(e.Body)
		seen = collectVersions(e.Body, seen)
		plain = append(plain, e)
	}
	slices.Sort(seen)
	for i, v := range slices.Compact(seen) {
		m.versions[v] = i + 1
	}
	for i, e := range plain {
		plain[i].Call = m.text(e.Call)
		plain[i].Body = m.value(e.Body)
	}
	return plain
}

// normal converts a value to decoded JSON.
func normal(v any) any {
	data, err := json.Marshal(v)
	if err != nil {
		return fmt.Sprintf("%v", v)
	}
	var n any
	if err := json.Unmarshal(data, &n); err != nil {
		return err.Error()
	}
	return n
}

// collectVersions appends the resourceVersions of objects to seen. It skips those of lists, which
// on a real server depend on unrelated writes.
func collectVersions(v any, seen []uint64) []uint64 {
	switch x := v.(type) {
	case map[string]any:
		if meta, ok := x["metadata"].(map[string]any); ok && x["items"] == nil && meta["name"] != nil {
			if n, err := strconv.ParseUint(fmt.Sprint(meta["resourceVersion"]), 10, 64); err == nil {
				seen = append(seen, n)
			}
		}
		for _, k := range slices.Sorted(maps.Keys(x)) {
			seen = collectVersions(x[k], seen)
		}
	case []any:
		for _, e := range x {
			seen = collectVersions(e, seen)
		}
	}
	return seen
}

func (m *masker) value(v any) any {
	switch x := v.(type) {
	case map[string]any:
		c := make(map[string]any, len(x))
		for _, k := range slices.Sorted(maps.Keys(x)) {
			if k == "managedFields" && !m.managed {
				continue
			}
			c[k] = m.member(k, x[k])
		}
		meta, ok := c["metadata"].(map[string]any)
		if _, isList := c["items"]; ok && isList && meta["resourceVersion"] != nil {
			meta["resourceVersion"] = "version"
		}
		if details, ok := c["details"].(map[string]any); ok && x["kind"] == "Status" {
			if causes, ok := details["causes"].([]any); ok && len(causes) > 1 {
				c["message"] = "the causes"
			}
		}
		return c
	case []any:
		c := make([]any, 0, len(x))
		for _, e := range x {
			c = append(c, m.value(e))
		}
		return c
	case string:
		return m.text(x)
	}
	return v
}

func (m *masker) member(key string, v any) any {
	s, ok := v.(string)
	switch {
	case ok && key == "resourceVersion" && s != "":
		return m.version(s)
	case ok && key == "continue" && s != "":
		return "token"
	case strings.HasSuffix(strings.ToLower(key), "nodeport") && v != nil:
		return "port"
	case key == "fieldsV1":
		// Empty objects are significant here, but the comparison drops empty values. Encode the
		// value as a string to keep them.
		text, err := json.Marshal(v)
		if err != nil {
			return err.Error()
		}
		return string(text)
	case key == "managedFields":
		// The server sorts managers by time in whole seconds, so their order depends on when a
		// second begins.
		return sortedManagers(m.value(v))
	case key == "causes":
		return sortedCauses(m.value(v))
	case key == "cells":
		return withoutAge(m.value(v))
	}
	return m.value(v)
}

// seconds matches the age of a new object in a table cell.
var seconds = regexp.MustCompile(`^\d+s$`)

func withoutAge(cells any) any {
	list, _ := cells.([]any)
	for i, cell := range list {
		if text, ok := cell.(string); ok && seconds.MatchString(text) {
			list[i] = "age"
		}
	}
	return cells
}

func sortedManagers(v any) any {
	list, ok := v.([]any)
	if ok {
		slices.SortFunc(list, func(a, b any) int { return strings.Compare(show(a), show(b)) })
	}
	return v
}

// sortedCauses sorts and deduplicates the causes of an error. The server finds some in map order,
// and some twice.
func sortedCauses(v any) any {
	list, ok := v.([]any)
	if !ok {
		return v
	}
	slices.SortFunc(list, func(a, b any) int { return strings.Compare(show(a), show(b)) })
	return slices.CompactFunc(list, func(a, b any) bool { return show(a) == show(b) })
}

func (m *masker) version(s string) string {
	n, err := strconv.ParseUint(s, 10, 64)
	if err != nil {
		return s
	}
	if rank := m.versions[n]; rank > 0 {
		return "version-" + strconv.Itoa(rank)
	}
	return "version"
}

var (
	uuid      = regexp.MustCompile(`[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}`)
	timestamp = regexp.MustCompile(`\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d)`)
	// inMessage matches resourceVersions in messages and query parameters.
	inMessage = regexp.MustCompile(`(?i)(version(?:=|: | in precondition[:]? \(?| in record \(| in object meta: )|current: )\d+|\(\d+\)`)
	token     = regexp.MustCompile(`(continue=)[^&]+`)
	specDiff  = regexp.MustCompile(`(?s)(if it was previously negative\)).*`) // matches the end of a message that dumps Go structs
	storage   = regexp.MustCompile(`StorageError: .* AdditionalErrorMsg: `)   // matches the part of a message that contains etcd keys
	goType    = regexp.MustCompile(`Go (value of type|struct field) \S+( \{\})?`)
	allocated = regexp.MustCompile(`\b10\.0\.0\.\d+\b|\b3[0-2]\d{3}\b`) // addresses and ports of Services
	suffix    = regexp.MustCompile(`(generated-)[bcdfghjklmnpqrstvwxz2456789]{5}\b`)
)

func (m *masker) text(s string) string {
	s = uuid.ReplaceAllStringFunc(s, m.uid)
	s = allocated.ReplaceAllString(s, "any")
	s = timestamp.ReplaceAllString(s, "time")
	s = specDiff.ReplaceAllString(s, "$1")
	s = storage.ReplaceAllString(s, "")
	s = goType.ReplaceAllString(s, "Go $1")
	s = token.ReplaceAllString(s, "${1}token")
	s = suffix.ReplaceAllString(s, "${1}suffix")
	if !strings.ContainsAny(s, "0123456789") {
		return s
	}
	return inMessage.ReplaceAllString(s, "${1}N")
}

// uid numbers UIDs in order of appearance, which preserves whether two are equal.
func (m *masker) uid(id string) string {
	if m.uids[id] == "" {
		m.uids[id] = fmt.Sprintf("uid-%d", len(m.uids)+1)
	}
	return m.uids[id]
}
