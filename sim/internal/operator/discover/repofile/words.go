package repofile

import (
	"regexp"
	"slices"
	"strings"
)

var (
	wordBoundary = regexp.MustCompile(`([a-z0-9])([A-Z])`)
	nonWord      = regexp.MustCompile(`[^a-z0-9]+`)
)

// Phrase returns the lower-case words of a text or a name, each between spaces, so that a substring matches only
// whole words. For example, both "bindAddress" and "bind-address" become " bind address ".
func Phrase(text string) string {
	return nonWord.ReplaceAllString(" "+strings.ToLower(wordBoundary.ReplaceAllString(text, "$1 $2"))+" ", " ")
}

// HasWord reports whether a text or a name has one of the words or phrases.
func HasWord(text string, some ...string) bool {
	text = Phrase(text)
	return slices.ContainsFunc(some, func(word string) bool { return strings.Contains(text, " "+word+" ") })
}

// Words splits a path or a name into lower-case words.
func Words(path string) []string {
	return strings.FieldsFunc(strings.ToLower(path), func(r rune) bool { return strings.ContainsRune("/-_.: ", r) })
}
