package render

import (
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
)

// ellipsis marks where a text is cut.
const ellipsis = "…"

// oneLine makes a text printable, and replaces each run of white space with one space.
func oneLine(text string) string { return strings.Join(strings.Fields(report.Printable(text)), " ") }

// OnOneLine escapes control characters and line breaks, and changes nothing else.
func OnOneLine(text string) string { return strings.ReplaceAll(report.Printable(text), "\n", `\x0a`) }

// verbatim makes a text printable on one line, and keeps its spaces.
func verbatim(text string) string {
	return strings.NewReplacer("\t", "  ", "\n", `\n`).Replace(report.Printable(text))
}

// columnsOf returns an upper bound for the width of a printable character in a terminal. East Asian
// characters and emoji take two columns.
func columnsOf(r rune) int {
	if r >= 0x1100 && r <= 0x115F || r >= 0x231A {
		return 2
	}
	return 1
}

func columns(text string) (n int) {
	for _, r := range text {
		n += columnsOf(r)
	}
	return n
}

// split returns the longest start of a text that fits into width columns, and the rest. The start has at
// least one character.
func split(text string, width int) (start, rest string) {
	for i, r := range text {
		width -= columnsOf(r)
		if width < 0 && i > 0 {
			return text[:i], text[i:]
		}
	}
	return text, ""
}

// clip cuts the end off a text that is wider than width.
func clip(text string, width int) string {
	if columns(text) <= width {
		return text
	}
	start, _ := split(text, width-1)
	return start + ellipsis
}

// clipStart cuts the start off a text that is wider than width.
func clipStart(text string, width int) string {
	excess := columns(text) - width
	if excess <= 0 {
		return text
	}
	_, rest := split(text, excess+2)
	return ellipsis + rest
}

// wrap breaks a text into lines of at most width columns, at spaces where it can, or else between the
// parts of a path or of JSON. All lines but the first start with hanging.
func wrap(text string, width int, hanging string) (lines []string) {
	indent := ""
	for text = oneLine(text); text != ""; indent = hanging {
		line, rest := split(text, width-len(indent))
		if space := strings.LastIndexByte(line, ' '); rest != "" && rest[0] != ' ' && space > 0 {
			line, rest = line[:space], text[space:]
		} else if mark := strings.LastIndexAny(line, ".,"); rest != "" && rest[0] != ' ' && mark > len(line)/2 {
			line, rest = line[:mark+1], text[mark+1:]
		}
		lines = append(lines, indent+line)
		text = strings.TrimPrefix(rest, " ")
	}
	return lines
}
