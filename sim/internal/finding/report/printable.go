package report

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
	"github.com/vmreplay/vmreplay/sim/internal/util/textfit"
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

// OneLine makes s printable and joins its lines, for use in a cell or an attribute.
func OneLine(s string) string {
	return strings.Join(strings.Fields(Printable(s)), " ")
}

// truncate cuts a text to at most limit bytes, including a last line that marks the cut. The
// marker is returned even if it exceeds the limit. The text is masked first, because the start of a secret would not be recognized.
func truncate(s string, limit int) string {
	const marker = "\n… truncated"
	if len(s) > limit {
		s = mask.Text(s)
	}
	if len(s) <= limit {
		return s
	}
	return strings.ToValidUTF8(s[:max(limit-len(marker), 0)], "") + marker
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
	if width <= 0 || textfit.Width(line) <= width {
		return []string{line}
	}
	return textfit.Wrap(line, width, hanging, textfit.KeepWords)
}
