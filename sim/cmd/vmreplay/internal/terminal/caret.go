package terminal

import (
	"bufio"
	"bytes"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
)

// maxCaretLine is the length of the longest source line that is quoted below an error.
const maxCaretLine = 200

// Caret returns a line of text and a caret under one of its columns, counted in runes. It returns
// "" if there is no such position.
func Caret(text []byte, line, column int) string {
	lines := bufio.NewScanner(bytes.NewReader(text))
	for n := 1; lines.Scan(); n++ {
		if n < line {
			continue
		}
		source := strings.ReplaceAll(strings.TrimRight(lines.Text(), "\r"), "\t", " ")
		letters := utf8.RuneCountInString(source)
		if source != report.Printable(source) || letters > maxCaretLine || column < 1 || column > letters+1 {
			return ""
		}
		number := fmt.Sprintf("%5d | ", line)
		return number + source + "\n" + strings.Repeat(" ", len(number)-2) + "| " + strings.Repeat(" ", column-1) + "^\n"
	}
	return ""
}
