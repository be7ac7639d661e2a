package bugreport

import (
	"slices"
	"unicode"
)

// The limits of BugReport.Mentions. The name of a kind is a DNS label, and so has at most 63 bytes.
const (
	maxMentions     = 1000
	maxMentionBytes = 63
)

// addMentions records the capitalized words of a line of prose.
func (c *collector) addMentions(line string) {
	for _, word := range splitWords(line) {
		fits := len(c.mentions) < maxMentions && len(word) <= maxMentionBytes
		if fits && unicode.IsUpper(rune(word[0])) && !slices.Contains(c.mentions, word) {
			c.mentions = append(c.mentions, word)
		}
	}
}

// Mentions reports whether the prose of the report has a capitalized word, such as the name of a kind.
func (r *BugReport) Mentions(word string) bool { return r.mentions != nil && r.mentions(word) }
