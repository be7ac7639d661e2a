package probes

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
)

// A fieldChange is a new value of one field. A value is empty if the field is absent.
type fieldChange struct{ path, before, after string }

func (c fieldChange) String() string {
	const maxValue = 60
	return fmt.Sprintf("%s from %.*s to %.*s", c.path, maxValue, cmp.Or(c.before, "nothing"), maxValue, cmp.Or(c.after, "nothing"))
}

// bookkeeping holds the fields that the API server changes with every write.
var bookkeeping = []string{"metadata.resourceVersion", "metadata.generation", "metadata.managedFields"}

// timestamp matches the start of a time in RFC 3339, or as Go prints it, also within a message.
var timestamp = regexp.MustCompile(`\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d[\d.]*`)

// changedFields returns what a write means, sorted by path. A creation or a deletion is one change without a path. It
// returns nil if the write has only changed times, or the order of a list.
func changedFields(w suite.RecordedWrite) (changes []fieldChange) {
	if w.Type != engine.Modified {
		return []fieldChange{{after: w.Type}}
	}
	before := map[string]string{}
	after := map[string]string{}
	flatten("", w.Before.Content(), before)
	flatten("", w.After.Content(), after)
	for _, path := range jsonobj.KeysOfEither(before, after) {
		if before[path] != after[path] {
			changes = append(changes, fieldChange{path, before[path], after[path]})
		}
	}
	if changes != nil && unordered("", w.Before.Content()) == unordered("", w.After.Content()) {
		return nil
	}
	return changes
}

// flatten adds the leaves of a value to fields. It names a condition by its type.
func flatten(path string, value any, fields map[string]string) {
	if slices.Contains(bookkeeping, path) {
		return
	}
	switch value := value.(type) {
	case map[string]any:
		for name, field := range value {
			flatten(strings.TrimPrefix(path+"."+name, "."), field, fields)
		}
	case []any:
		for i, item := range value {
			index := strconv.Itoa(i)
			fieldsOfItem, _ := item.(map[string]any)
			if name, hasType := fieldsOfItem["type"].(string); hasType && strings.HasSuffix(path, ".conditions") {
				index = name
			}
			flatten(path+"["+index+"]", item, fields)
		}
	case string:
		fields[path] = strconv.Quote(timestamp.ReplaceAllString(value, "TIME"))
	case nil:
	default:
		fields[path] = fmt.Sprint(value)
	}
}

// unordered returns a text that is equal for two values only if they differ in nothing but times and the order of whole items.
func unordered(path string, value any) string {
	var parts []string
	switch value := value.(type) {
	case map[string]any:
		for name, field := range value {
			parts = append(parts, unordered(strings.TrimPrefix(path+"."+name, "."), field))
		}
	case []any:
		for _, item := range value {
			parts = append(parts, unordered(path+"[]", item))
		}
	default:
		leaf := map[string]string{}
		flatten(path, value, leaf)
		if leaf[path] == "" {
			return ""
		}
		return path + "=" + leaf[path]
	}
	parts = slices.DeleteFunc(parts, func(part string) bool { return part == "" })
	if len(parts) == 0 || slices.Contains(bookkeeping, path) {
		return ""
	}
	slices.Sort(parts)
	return "{" + strings.Join(parts, ",") + "}"
}

// describeChanges returns the first change and the number of the others, after a colon. It returns "" for a creation or a deletion.
func describeChanges(changes []fieldChange) string {
	if changes[0].path == "" {
		return ""
	}
	text := ": " + changes[0].String()
	if len(changes) > 1 {
		text += fmt.Sprintf(", and %d more", len(changes)-1)
	}
	return text
}
