package syntax

import (
	"bytes"
	"fmt"
	"strings"
	"unicode"
)

// Text that was copied from a web page or a chat may have a Markdown fence, or spaces that only look like those of YAML.

const fenceMessage = "this line is a Markdown code fence: delete it, and keep only the YAML between the fences"

// isFalseSpace reports whether a character looks like a space, but is ordinary text for YAML.
func isFalseSpace(c rune) bool { return c != ' ' && unicode.Is(unicode.Zs, c) }

// falseSpaceIn describes the first false space of a line. column is 0 if there is none.
func falseSpaceIn(line string) (column int, message string) {
	for i, c := range []rune(line) {
		if isFalseSpace(c) {
			return i + 1, fmt.Sprintf("column %d has a non-breaking or other special space (%U), which YAML takes for text: replace it with a plain space", i+1, c)
		}
	}
	return 0, ""
}

// pasteMistake returns the first fence of a file, or the first false space in a place where YAML needs a plain one. Either
// may make the parser fail on a later line.
func (r *Reader) pasteMistake() (at Pos, message string) {
	at = r.start()
	for line := range strings.Lines(strings.TrimPrefix(string(r.raw), "\ufeff")) {
		if strings.HasPrefix(line, "```") || strings.HasPrefix(line, "~~~") {
			return at, fenceMessage
		}
		if column, message := falseSpaceIn(line); column > 0 && needsSpaceAfter(string([]rune(line)[:column-1])) {
			at.Column = column
			return at, message
		}
		at.Line++
	}
	return Pos{}, ""
}

// needsSpaceAfter reports whether the beginning of a line is indentation, or ends in one of YAML's separators.
func needsSpaceAfter(before string) bool {
	before = strings.TrimSpace(before)
	if strings.HasPrefix(before, "#") {
		return false
	}
	return before == "" || strings.ContainsAny(before[len(before)-1:], ":-,")
}

// nameFalseSpace adds to an error that its line has a false space. Such a line may parse, and then has a key or a value that
// looks right and is not.
func (s *Scope) nameFalseSpace(e *Error) {
	number := 0
	for line := range bytes.Lines(s.texts[e.Pos.File]) {
		if number++; number != e.Pos.Line {
			continue
		}
		if column, message := falseSpaceIn(string(line)); column > 0 && !strings.Contains(e.Message, message) {
			e.Message += "; " + message
		}
		return
	}
}
