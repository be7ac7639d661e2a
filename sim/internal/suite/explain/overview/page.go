package overview

import (
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
)

// continuation begins the further lines of an entry. It is deeper than any entry's own indentation.
const continuation = "      "

// A Page is the room that the lines of a summary have.
type Page struct {
	// Width is that of the terminal, or 0. Margin is the width of the prefix that each line gets.
	Width, Margin int
}

// Fit makes entries printable, and breaks them into lines that fit the page. An entry may begin with up to four spaces.
func (p Page) Fit(entries ...string) (lines []string) {
	for _, entry := range entries {
		depth := min(len(entry)-len(strings.TrimLeft(entry, " ")), len(continuation))
		indentation := continuation[:depth]
		for _, line := range render.Wrap(render.Layout{Width: p.Width}, entry, p.Margin+depth, continuation[depth:]) {
			lines = append(lines, indentation+line)
		}
	}
	return lines
}

// FitCommand is like Fit for a text that ends with a command. It never breaks the command, so that the user can copy it.
func (p Page) FitCommand(text, command string) []string {
	if lines := p.Fit(text + " " + command); len(lines) == 1 {
		return lines
	}
	return append(p.Fit(text), continuation+command)
}
