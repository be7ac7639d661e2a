package report

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Printable replaces terminal control characters, characters that change the text direction, and
// characters that are invalid in XML with readable escapes. It keeps line breaks and tabs.
func Printable(s string) string {
	var b strings.Builder
	for i, r := range s {
		switch {
		case r == '\n' || r == '\t' || ' ' <= r && r <= '~':
			b.WriteRune(r)
		case r == utf8.RuneError && !strings.HasPrefix(s[i:], "\uFFFD"):
			fmt.Fprintf(&b, `\x%02x`, s[i])
		case unicode.IsControl(r):
			fmt.Fprintf(&b, `\x%02x`, r)
		case unicode.In(r, unicode.Cf, unicode.Zl, unicode.Zp) || r == 0xFFFE || r == 0xFFFF:
			fmt.Fprintf(&b, `\u%04x`, r)
		default:
			b.WriteRune(r)
		}
	}
	return b.String()
}

// oneLine makes s printable and joins its lines, for use in a cell or an attribute.
func oneLine(s string) string {
	return strings.Join(strings.Fields(Printable(s)), " ")
}

// truncate cuts a text to at most limit bytes, including a last line that marks the cut. The
// marker is returned even if it exceeds the limit.
func truncate(s string, limit int) string {
	const marker = "\n… truncated"
	if len(s) <= limit {
		return s
	}
	return strings.ToValidUTF8(s[:max(limit-len(marker), 0)], "") + marker
}

// shorten removes the middle of a text that is wider than width. It keeps both ends, because that
// is where names usually differ.
func shorten(s string, width int) string {
	runes := []rune(s)
	if len(runes) <= width {
		return s
	}
	if width < 3 {
		return string(runes[:max(width, 0)])
	}
	tail := (width - 1) / 2
	head := width - 1 - tail
	return string(runes[:head]) + "…" + string(runes[len(runes)-tail:])
}

// Wrap makes a text printable and breaks it at spaces into lines of at most width columns; 0 means
// no limit. It does not break longer words, so paths and commands can be copied. Existing line
// breaks and indentation are kept.
func Wrap(s string, width int) []string {
	var all []string
	for line := range strings.SplitSeq(strings.TrimRight(Printable(s), "\n\t "), "\n") {
		line = strings.TrimRight(strings.ReplaceAll(line, "\t", "  "), " ")
		all = append(all, wrapLine(line, width, "")...)
	}
	return all
}

// Fit wraps a text like Wrap, for tables and lists. It indents continuation lines, and does not
// break a line that is a vmreplay command, so that it can be copied.
func Fit(text string, width int) string {
	var b strings.Builder
	for line := range strings.Lines(Printable(text)) {
		line = strings.TrimRight(line, "\n")
		limit := width
		if strings.HasPrefix(strings.TrimLeft(line, " "), "vmreplay ") {
			limit = 0
		}
		for _, part := range wrapLine(line, limit, "  ") {
			b.WriteString(part + "\n")
		}
	}
	return b.String()
}

// wrapLine wraps one line. Continuation lines get hanging as extra indentation.
func wrapLine(line string, width int, hanging string) []string {
	if width <= 0 || utf8.RuneCountInString(line) <= width {
		return []string{line}
	}
	indent := line[:len(line)-len(strings.TrimLeft(line, " "))]
	var all []string
	current := indent
	for _, word := range strings.Fields(line) {
		switch {
		case current == indent:
			current += word
		case utf8.RuneCountInString(current)+1+utf8.RuneCountInString(word) <= width:
			current += " " + word
		default:
			all = append(all, current)
			current = indent + hanging + word
		}
	}
	return append(all, current)
}
