// Package nearest suggests the valid word that is closest to a misspelled one. All errors about unknown names use it, so that
// their suggestions are consistent. It imports no other package of this module.
package nearest

import (
	"fmt"
	"strings"
)

// Unknown returns the error for a word that is not in valid. what starts the message, as in
// "--label: unknown label".
func Unknown(what, got string, valid []string) error {
	if near := Word(got, valid); near != "" {
		return fmt.Errorf("%s %q (did you mean %q?)", what, got, near)
	}
	return fmt.Errorf("%s %q: expected one of %s", what, got, strings.Join(valid, ", "))
}

// Word returns the word in valid with the smallest Damerau-Levenshtein distance from got; swapping
// two adjacent letters counts as one edit. Ties go to words of the same length as got, then to the
// alphabetically first. Word returns "" if the best match differs in more than a third of the
// longer word's letters, or in all letters of a very short word.
func Word(got string, valid []string) string {
	var best candidate
	letters := []rune(got)
	for _, word := range valid {
		other := []rune(word)
		longer := max(len(letters), len(other))
		c := candidate{word, distance(letters, other), len(letters) != len(other)}
		if c.distance > max(1, longer/3) || c.distance >= longer {
			continue
		}
		if best.word == "" || c.before(best) {
			best = c
		}
	}
	return best.word
}

type candidate struct {
	word        string
	distance    int
	otherLength bool
}

func (c candidate) before(o candidate) bool {
	if c.distance != o.distance {
		return c.distance < o.distance
	}
	// Hitting the wrong key is the most common typo and keeps the length, so jobz suggests jobs
	// rather than job.
	if c.otherLength != o.otherLength {
		return o.otherLength
	}
	return c.word < o.word
}

// distance returns the optimal string alignment distance, a Damerau-Levenshtein variant that edits
// no substring twice. That is sufficient for typos.
func distance(a, b []rune) int {
	before, previous, current := make([]int, len(b)+1), make([]int, len(b)+1), make([]int, len(b)+1)
	for j := range previous {
		previous[j] = j
	}
	for i := 1; i <= len(a); i++ {
		current[0] = i
		for j := 1; j <= len(b); j++ {
			substitute := previous[j-1]
			if a[i-1] != b[j-1] {
				substitute++
			}
			current[j] = min(substitute, previous[j]+1, current[j-1]+1)
			if i > 1 && j > 1 && a[i-1] == b[j-2] && a[i-2] == b[j-1] {
				current[j] = min(current[j], before[j-2]+1)
			}
		}
		before, previous, current = previous, current, before
	}
	return previous[len(b)]
}
