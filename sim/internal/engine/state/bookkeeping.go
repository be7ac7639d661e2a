package state

import (
	"slices"
	"strings"
)

// The words in the paths of a status that may be bookkeeping, as Words returns them. A word alone hides nothing: it must be
// a whole word of the path, and the value must be of the sort that the word stands for. So status.runtime: containerd,
// status.eventSources and status.restartPolicy are compared.
var (
	// counterWords stand for a number, a duration or a digest.
	counterWords = []string{
		"generation", "revision", "hash", "hashe", "checksum", "restart", "attempt", "retry", "retrie", "failure", "collision", "counter",
		"duration", "elapsed", "uptime", "time", "timestamp",
	}
	// countedWords stand for such a value if "count" follows them.
	countedWords = []string{"reconcile", "sync", "update", "change", "error", "run"}
	// recordWords stand for a record of the past, which may have any value.
	recordWords = []string{"history", "historie", "previou", "prior"}
	// proseWords stand for an explanation if they end the path.
	proseWords = []string{"message", "reason", "description", "detail"}
)

// isBookkeeping reports whether a field of a status depends on the way to a state, as a counter of attempts does.
func isBookkeeping(path string, values []any) bool {
	if !IsStatus(path) {
		return false
	}
	words := Words(path)
	hasOneOf := func(list []string) bool {
		return slices.ContainsFunc(words, func(word string) bool { return slices.Contains(list, word) })
	}
	if hasOneOf(recordWords) || slices.Contains(proseWords, words[len(words)-1]) || endsInEvents(path) {
		return true
	}
	isCount := slices.Contains(words, "count") && hasOneOf(countedWords)
	return (isCount || hasOneOf(counterWords) || strings.HasSuffix(path, "esourceVersion")) &&
		!slices.ContainsFunc(values, isSetting)
}

// endsInEvents reports whether a path is that of a list of events, or lies in one.
func endsInEvents(path string) bool {
	return slices.ContainsFunc(strings.FieldsFunc(path, func(r rune) bool { return r == '.' || r == '[' }), func(name string) bool {
		return name == "events" || strings.HasSuffix(name, "Events")
	})
}

// isSetting reports whether a value is a plain word, and thus neither a number, a time nor a digest.
func isSetting(value any) bool {
	text, _ := value.(string)
	return text != "" && !strings.ContainsAny(text, digits) && !digestText.MatchString(text)
}
