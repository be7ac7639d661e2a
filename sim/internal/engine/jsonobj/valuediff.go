package jsonobj

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
)

// A DifferingPart is one place at which two values differ.
type DifferingPart struct {
	// Path continues the path of the values: `.rules[2].verbs`, or `, line 7` in a text.
	Path string
	// Left and Right are JSON, an excerpt of a text, or "nothing".
	Left, Right string
}

const (
	maxShort = 80 // the characters of a value that is readable as a whole
	lead     = 20 // the characters that an excerpt has before the first difference
	nothing  = "nothing"
)

// PartsHelp reports whether two values are of one sort, and too long to compare by eye.
func PartsHelp(left, right any) bool {
	isLong := func(v any) bool {
		text, _ := v.(string)
		return strings.Contains(text, "\n") || utf8.RuneCountInString(Format(v)) > maxShort
	}
	if fmt.Sprintf("%T", left) != fmt.Sprintf("%T", right) {
		return false
	}
	return isLong(left) || isLong(right)
}

// Format formats a value as JSON on one line, without escapes for HTML.
func Format(value any) string {
	var b strings.Builder
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	if err := e.Encode(value); err != nil {
		return fmt.Sprint(value)
	}
	return strings.TrimSuffix(b.String(), "\n")
}

// DifferingParts returns the parts in which two values differ. A message that prints both values in full would be cut
// off before the difference.
func DifferingParts(left, right any) []DifferingPart { return parts("", left, right) }

func parts(path string, left, right any) (all []DifferingPart) {
	switch l := left.(type) {
	case map[string]any:
		if r, ok := right.(map[string]any); ok {
			return mapParts(path, l, r)
		}
	case []any:
		r, ok := right.([]any)
		if !ok {
			break
		}
		for _, p := range UnmatchedItems(l, r, func(a, b any) bool { return len(DifferingParts(a, b)) == 0 }) {
			all = append(all, parts(fmt.Sprintf("%s[%d]", path, p.Index), p.Left, p.Right)...)
		}
		return all
	case string:
		if r, ok := right.(string); ok && l == r {
			return nil
		} else if ok {
			return []DifferingPart{textPart(path, l, r)}
		}
	}
	if l, r := show(left), show(right); l != r {
		return []DifferingPart{{path, l, r}}
	}
	return nil
}

func show(value any) string {
	if value == nil {
		return nothing
	}
	return Format(value)
}

// KeysOfEither returns the keys that at least one of two maps has, sorted.
func KeysOfEither[V any](left, right map[string]V) []string {
	keys := slices.AppendSeq(slices.Collect(maps.Keys(left)), maps.Keys(right))
	slices.Sort(keys)
	return slices.Compact(keys)
}

func mapParts(path string, left, right map[string]any) (all []DifferingPart) {
	for _, key := range KeysOfEither(left, right) {
		step := "." + key
		if quoted := strconv.Quote(key); strings.ContainsAny(quoted, `./ \`) {
			step = "[" + quoted + "]"
		}
		all = append(all, parts(path+step, left[key], right[key])...)
	}
	return all
}

// An ItemPair is two list items that differ. One of them is nil if its list lacks the item. Index is the position in the
// left list, unless that list lacks the item.
type ItemPair struct {
	Index       int
	Left, Right any
}

// UnmatchedItems returns the items in which two lists differ. Lists of one length are compared by position. Otherwise equal items
// are left out wherever they are, so that one missing item does not make all later ones differ.
func UnmatchedItems(left, right []any, equal func(l, r any) bool) (all []ItemPair) {
	if len(left) == len(right) {
		for i := range left {
			if !equal(left[i], right[i]) {
				all = append(all, ItemPair{i, left[i], right[i]})
			}
		}
		return all
	}
	var surplus []ItemPair
	for i, item := range right {
		surplus = append(surplus, ItemPair{Index: i, Right: item})
	}
	take := func(fits func(any) bool) (item any, found bool) {
		i := slices.IndexFunc(surplus, func(p ItemPair) bool { return fits(p.Right) })
		if i >= 0 {
			item = surplus[i].Right
			surplus = slices.Delete(surplus, i, i+1)
		}
		return item, i >= 0
	}
	for i, item := range left {
		if _, found := take(func(other any) bool { return equal(item, other) }); !found {
			all = append(all, ItemPair{Index: i, Left: item})
		}
	}
	for i, p := range all {
		all[i].Right, _ = take(func(other any) bool { return nameOf(other) != "" && nameOf(other) == nameOf(p.Left) })
	}
	return append(all, surplus...)
}

func nameOf(item any) string {
	fields, _ := item.(map[string]any)
	name, _ := fields["name"].(string)
	return name
}

// textPart returns the first line in which two different texts differ.
func textPart(path, left, right string) DifferingPart {
	l, r := strings.SplitAfter(left, "\n"), strings.SplitAfter(right, "\n")
	line := commonPrefix(l, r) // both have that line, because only a last line lacks its line break
	if len(l) > 1 || len(r) > 1 {
		path += fmt.Sprintf(", line %d", line+1)
	}
	a, b, from := []rune(l[line]), []rune(r[line]), 0
	if max(len(a), len(b)) > maxShort {
		column := commonPrefix(a, b)
		path, from = path+fmt.Sprintf(", column %d", column+1), max(0, column-lead)
	}
	return DifferingPart{path, excerpt(a, from), excerpt(b, from)}
}

func commonPrefix[T comparable](a, b []T) (n int) {
	for n < len(a) && n < len(b) && a[n] == b[n] {
		n++
	}
	return n
}

func excerpt(line []rune, from int) string {
	to := min(len(line), from+maxShort)
	text := strconv.Quote(string(line[from:to]))
	if from > 0 {
		text = "..." + text
	}
	if to < len(line) {
		text += "..."
	}
	return text
}
