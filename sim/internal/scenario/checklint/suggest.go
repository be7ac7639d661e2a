package checklint

import (
	"fmt"
	"path"
	"slices"
	"strings"
	"unicode"

	"github.com/vmreplay/vmreplay/sim/internal/util/nearest"
)

// maxListed is the number of names that a suggestion lists.
const maxListed = 12

// suggestion returns the end of a message about an unknown name: the nearest of the known names, or else a list of them
// after the words in listedAs. Without listedAs, there is no list.
func suggestion(name string, known []string, listedAs string) string {
	if near := nearest.Word(name, known); near != "" && near != name {
		return fmt.Sprintf(" (did you mean %q?)", near)
	}
	if listedAs == "" || len(known) == 0 {
		return ""
	}
	if len(known) > maxListed {
		known = append(slices.Clone(known[:maxListed]), "...")
	}
	return fmt.Sprintf(" (%s %s)", listedAs, strings.Join(known, ", "))
}

// keySuggestion is suggestion for the key of an object. It prefers an object of the same name in another namespace.
func keySuggestion(key string, known []string) string {
	if i := slices.IndexFunc(known, func(other string) bool { return path.Base(other) == path.Base(key) }); i >= 0 {
		return fmt.Sprintf(" (did you mean %q?)", known[i])
	}
	return suggestion(key, known, "the run had")
}

// misspelling suggests the value of a run that differs from an expected value only in case, or by one slip in a word.
// It is stricter than suggestion, because a check may well expect that "Unhealthy" or "node-b" never occurs beside
// "Healthy" or "node-a".
func misspelling(value string, seen []string) string {
	if slices.Contains(seen, value) {
		return ""
	}
	isWord := len(value) >= 4 && !strings.ContainsFunc(value, func(r rune) bool { return !unicode.IsLetter(r) })
	for _, other := range seen {
		if strings.EqualFold(value, other) || isWord && isSlip(value, other) {
			return fmt.Sprintf(" (did you mean %q?)", other)
		}
	}
	return ""
}

// isSlip reports whether one added, missing or wrong letter, or two swapped ones, turn a into b.
func isSlip(a, b string) bool {
	for a != "" && b != "" && a[0] == b[0] {
		a, b = a[1:], b[1:]
	}
	for a != "" && b != "" && a[len(a)-1] == b[len(b)-1] {
		a, b = a[:len(a)-1], b[:len(b)-1]
	}
	return len(a) <= 1 && len(b) <= 1 || len(a) == 2 && b == a[1:]+a[:1]
}
