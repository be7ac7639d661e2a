package main

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"os"
	"strings"
	"unicode/utf8"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/report"
	"github.com/vmreplay/vmreplay/sim/story"
)

// maxCaretLine is the length of the longest source line that is quoted below an error.
const maxCaretLine = 200

// fail prints an error, one line per problem. On a terminal it also quotes the line of the file,
// with a caret under the column.
func (a *app) fail(err error) {
	var problems story.Errors
	if !errors.As(err, &problems) {
		fmt.Fprintln(a.err, report.Printable(err.Error()))
		return
	}
	for _, p := range problems {
		fmt.Fprintln(a.err, render.OnOneLine(p.Error()))
		if terminal(a.err) == nil {
			continue
		}
		if text, err := os.ReadFile(p.Pos.File); err == nil {
			fmt.Fprint(a.err, caret(text, p.Pos.Line, p.Pos.Column))
		}
	}
}

// caret returns a line of text and a caret under one of its columns, counted in runes. It returns
// "" if there is no such position.
func caret(text []byte, line, column int) string {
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
