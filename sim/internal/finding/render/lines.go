package render

import (
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
	"github.com/vmreplay/vmreplay/sim/internal/util/textfit"
)

// OnOneLine escapes control characters and line breaks, and changes nothing else.
func OnOneLine(text string) string { return strings.ReplaceAll(report.Printable(text), "\n", `\x0a`) }

// verbatim makes a text printable on one line, and keeps its spaces.
func verbatim(text string) string {
	return strings.NewReplacer("\t", "  ", "\n", `\n`).Replace(report.Printable(text))
}

// wrap makes a text printable, and breaks it into lines of at most width columns. All lines but the first start with hanging.
func wrap(text string, width int, hanging string) []string {
	return textfit.Wrap(report.OneLine(text), width, hanging, textfit.BreakWords)
}

// Wrap makes a text printable, and breaks it into lines that fit the terminal after margin columns. All lines but the first
// start with hanging.
func Wrap(l Layout, text string, margin int, hanging string) []string {
	return wrap(text, l.columns()-margin, hanging)
}

// WithoutMiddle makes a text printable on one line, and cuts its middle out if it is wider than width.
func WithoutMiddle(text string, width int) string {
	text = report.OneLine(mask.Text(text)) // a part of a secret could not be found later
	if textfit.Width(text) <= width {
		return text
	}
	start, _ := textfit.Split(text, width/2-1)
	if space := strings.LastIndexByte(start, ' '); space > len(start)/2 {
		start = start[:space]
	}
	return start + " " + LastWords(text, width/2)
}

// LastWords makes a text printable on one line, and cuts its start off if it is wider than width. It cuts at a space if one is near.
func LastWords(text string, width int) string {
	text = report.OneLine(mask.Text(text)) // a part of a secret could not be found later
	if textfit.Width(text) <= width {
		return text
	}
	end := strings.TrimPrefix(textfit.ClipStart(text, width-1), textfit.Ellipsis)
	if space := strings.IndexByte(end, ' '); space >= 0 && space < len(end)*2/3 {
		end = end[space+1:]
	}
	return textfit.Ellipsis + " " + end
}
