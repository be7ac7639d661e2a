package render

import "strings"

// Wrap makes a text printable, and breaks it into lines that fit the terminal after margin columns. All lines but the first
// start with hanging.
func Wrap(l Layout, text string, margin int, hanging string) []string {
	return wrap(text, l.columns()-margin, hanging)
}

// WithoutMiddle makes a text printable on one line, and cuts its middle out if it is wider than width.
func WithoutMiddle(text string, width int) string {
	text = oneLine(text)
	if columns(text) <= width {
		return text
	}
	start, _ := split(text, width/2-1)
	if space := strings.LastIndexByte(start, ' '); space > len(start)/2 {
		start = start[:space]
	}
	return start + " " + LastWords(text, width/2)
}

// LastWords makes a text printable on one line, and cuts its start off if it is wider than width. It cuts at a space if one is near.
func LastWords(text string, width int) string {
	text = oneLine(text)
	if columns(text) <= width {
		return text
	}
	end := strings.TrimPrefix(clipStart(text, width-1), ellipsis)
	if space := strings.IndexByte(end, ' '); space >= 0 && space < len(end)*2/3 {
		end = end[space+1:]
	}
	return ellipsis + " " + end
}
