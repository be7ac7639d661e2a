package oracle

import (
	"regexp"
	"strings"
)

var (
	logAttributes = regexp.MustCompile(`(?s) [\w.]+=.*`)
	particulars   = regexp.MustCompile(`"[^"]*"|\S*\d\S*`)
)

// MessageOf returns a logged error without the attributes of its log line.
func MessageOf(logged string) string { return logAttributes.ReplaceAllString(logged, "") }

// CauseOf returns the innermost cause of a logged error, without names, numbers and addresses. A peer
// that does not answer is thus one cause, whichever pod it is and whichever function calls it.
func CauseOf(logged string) string {
	text := MessageOf(logged)
	if i := strings.LastIndex(text, ": "); i >= 0 {
		text = text[i+len(": "):]
	}
	return particulars.ReplaceAllString(text, "*")
}
