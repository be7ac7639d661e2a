package narrate

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// ChangedFields names the first few fields that an update has changed. It returns "" for a create or a delete.
// An update may change dozens of fields, so those come first whose old or new value occurs in the message of a failure.
func ChangedFields(c engine.Change, message string) string {
	var mentioned, others []string
	text := spacedWords(message)
	isMentioned := func(value any) bool {
		words := spacedWords(fmt.Sprint(value))
		return value != nil && strings.TrimSpace(words) != "" && strings.Contains(text, words)
	}
	visitChangedFields(c, func(path string, before, after any) {
		if isMentioned(before) || isMentioned(after) {
			mentioned = append(mentioned, path)
		} else {
			others = append(others, path)
		}
	})
	return enumerate(slices.Concat(mentioned, others))
}

// spacedWords returns the words of a text with a space around each, so that "1" is not found in "10".
func spacedWords(text string) string {
	isSeparator := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) && r != '-' }
	return " " + strings.Join(strings.FieldsFunc(text, isSeparator), " ") + " "
}

// changedFields returns the paths of the fields that an update changes.
func changedFields(c engine.Change) (paths []string) {
	visitChangedFields(c, func(path string, _, _ any) { paths = append(paths, path) })
	return paths
}

// visitChangedFields visits the fields that an update changes, without those that the server keeps.
func visitChangedFields(c engine.Change, visit func(path string, before, after any)) {
	if c.Before == nil || c.After == nil {
		return
	}
	isEntered := func(d delta.ValuePair) bool { return d.HasMapsOrNothing() || d.HasListsOfOneLength() }
	whole := delta.ValuePair{Before: c.Before.Content(), After: c.After.Content()}
	for _, d := range whole.Split(isEntered) {
		if !d.IsBookkeeping() && fmt.Sprint(d.Before) != fmt.Sprint(d.After) {
			visit(d.Path.Dotted(), d.Before, d.After)
		}
	}
}
