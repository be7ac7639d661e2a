package action

import (
	"fmt"
	"reflect"
	"regexp"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// A description lists at most maxListed fields, and abbreviates values to maxValue bytes.
const (
	maxListed = 3
	maxValue  = 80
)

// changedFields returns the outermost fields in which two manifests differ.
func changedFields(from, to map[string]any) []delta.ValuePair {
	return delta.ValuePair{Before: from, After: to}.Split(delta.ValuePair.HasMaps)
}

// removes reports whether a change deletes or empties its field, or shortens its list.
func removes(c delta.ValuePair) bool {
	if before, isList := c.Before.([]any); isList {
		after, _ := c.After.([]any)
		return len(after) < len(before)
	}
	isEmpty := c.After == nil || reflect.ValueOf(c.After).IsZero()
	return c.Before != nil && isEmpty
}

// describeEdit says what the user does to get from one manifest to the other.
func describeEdit(changes []delta.ValuePair) string {
	return list(changes, func(c delta.ValuePair) string {
		switch {
		case c.After == nil:
			return "removes " + c.Path.String()
		case c.Before == nil:
			return fmt.Sprintf("sets %s to %s", c.Path, brief(c.After))
		}
		return fmt.Sprintf("changes %s from %s to %s", c.Path, brief(c.Before), brief(c.After))
	})
}

// describeInitial says how an object differs from the sample.
func describeInitial(sample, object map[string]any) string {
	return list(changedFields(sample, object), func(c delta.ValuePair) string {
		if c.After == nil {
			return "without " + c.Path.String()
		}
		return fmt.Sprintf("with %s: %s", c.Path, brief(c.After))
	})
}

// narrow replaces each change inside a long list with the changes of its items. Otherwise the abbreviation of a list
// of containers, for example, would end before the field that differs.
func narrow(changes []delta.ValuePair) (all []delta.ValuePair) {
	hasLongLists := func(c delta.ValuePair) bool {
		return c.HasListsOfOneLength() && max(len(brief(c.Before)), len(brief(c.After))) > maxValue
	}
	isEntered := func(c delta.ValuePair) bool { return c.HasMaps() || hasLongLists(c) }
	for _, c := range changes {
		all = append(all, c.Split(isEntered)...)
	}
	return all
}

func list(changes []delta.ValuePair, describe func(delta.ValuePair) string) string {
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
