package action

import (
	"fmt"
	"reflect"
	"regexp"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/run/delta"
	"github.com/vmreplay/vmreplay/sim/internal/util/jsonobj"
)

// A description lists at most maxListed fields, and abbreviates values to maxValue bytes.
const (
	maxListed = 3
	maxValue  = 80
)

// A fieldChange is one difference between two manifests.
type fieldChange struct {
	path     string
	from, to any // nil if the field is absent
}

// changedFields returns the outermost fields in which two values differ.
func changedFields(path string, from, to any) (all []fieldChange) {
	a, isMap := from.(map[string]any)
	b, bothMaps := to.(map[string]any)
	if !isMap || !bothMaps {
		if reflect.DeepEqual(from, to) {
			return nil
		}
		return []fieldChange{{path, from, to}}
	}
	for _, key := range jsonobj.KeysOfEither(a, b) {
		sub := strings.TrimPrefix(path+"."+key, ".")
		if strings.ContainsAny(key, "./") {
			sub = fmt.Sprintf("%s[%q]", path, key)
		}
		all = append(all, changedFields(sub, a[key], b[key])...)
	}
	return all
}

// removes reports whether the change deletes or empties the field, or shortens its list.
func (c fieldChange) removes() bool {
	if before, isList := c.from.([]any); isList {
		after, _ := c.to.([]any)
		return len(after) < len(before)
	}
	isEmpty := c.to == nil || reflect.ValueOf(c.to).IsZero()
	return c.from != nil && isEmpty
}

// describeEdit says what the user does to get from one manifest to the other.
func describeEdit(changes []fieldChange) string {
	return list(changes, func(c fieldChange) string {
		switch {
		case c.to == nil:
			return "removes " + c.path
		case c.from == nil:
			return fmt.Sprintf("sets %s to %s", c.path, brief(c.to))
		}
		return fmt.Sprintf("changes %s from %s to %s", c.path, brief(c.from), brief(c.to))
	})
}

// describeInitial says how an object differs from the sample.
func describeInitial(sample, object map[string]any) string {
	return list(changedFields("", sample, object), func(c fieldChange) string {
		if c.to == nil {
			return "without " + c.path
		}
		return fmt.Sprintf("with %s: %s", c.path, brief(c.to))
	})
}

// narrow replaces each change inside a long list with the changes of its items. Otherwise the abbreviation of a list
// of containers, for example, would end before the field that differs.
func narrow(changes []fieldChange) (all []fieldChange) {
	for _, c := range changes {
		before, _ := c.from.([]any)
		after, _ := c.to.([]any)
		if len(before) == 0 || len(before) != len(after) || max(len(brief(before)), len(brief(after))) <= maxValue {
			all = append(all, c)
			continue
		}
		for i := range before {
			all = append(all, narrow(changedFields(fmt.Sprintf("%s[%d]", c.path, i), before[i], after[i]))...)
		}
	}
	return all
}

func list(changes []fieldChange, describe func(fieldChange) string) string {
	changes = narrow(changes)
	var parts []string
	for _, c := range changes[:min(len(changes), maxListed)] {
		parts = append(parts, describe(c))
	}
	if more := len(changes) - len(parts); more > 0 {
		parts = append(parts, fmt.Sprintf("%d more", more))
	}
	return strings.Join(parts, " and ")
}

func brief(value any) string {
	short := jsonobj.Format(value)
	if len(short) > maxValue {
		return strings.ToValidUTF8(short[:maxValue], "") + "…"
	}
	return short
}

var notForNames = regexp.MustCompile(`[^a-z0-9]+`)

// fieldName returns a word for the names of scenarios: the changed field, or "fields".
func fieldName(changes []delta.FieldChange) string {
	if len(changes) != 1 {
		return "fields"
	}
	return slug(strings.TrimPrefix(changes[0].Path.String(), "spec."))
}

func slug(text string) string {
	return strings.Trim(notForNames.ReplaceAllString(strings.ToLower(text), "-"), "-")
}
