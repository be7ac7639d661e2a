// Package textfit measures, cuts and wraps a printable line by the columns that it takes in a terminal.
package textfit

import (
	"slices"

	"golang.org/x/text/width"
)

// Ellipsis marks where a text is cut. It takes one column.
const Ellipsis = "…"

// Width returns the number of columns of a text. East Asian characters and emoji take two.
func Width(text string) (n int) {
	for _, r := range text {
		n += widthOf(r)
	}
	return n
}

func widthOf(r rune) int {
	kind := width.LookupRune(r).Kind()
	if kind == width.EastAsianWide || kind == width.EastAsianFullwidth {
		return 2
	}
	return 1
}

// Split returns the longest start of a text that fits into some columns, and the rest. The start has at least one character.
func Split(text string, columns int) (start, rest string) {
	for i, r := range text {
		columns -= widthOf(r)
		if columns < 0 && i > 0 {
			return text[:i], text[i:]
		}
	}
	return text, ""
}

// Clip cuts the end off a text that is wider than some columns.
func Clip(text string, columns int) string {
	if Width(text) <= columns {
		return text
	}
	start, _ := Split(text, columns-1)
	return start + Ellipsis
}

// ClipStart cuts the start off a text that is wider than some columns.
func ClipStart(text string, columns int) string {
	excess := Width(text) - columns
	if excess <= 0 {
		return text
	}
	_, rest := Split(text, excess+2) // one column for the ellipsis, and one in case the cut falls into a wide character
	return Ellipsis + rest
}

// ClipMiddle cuts the middle out of a text that is wider than some columns. It suits names, which usually differ at an end.
func ClipMiddle(text string, columns int) string {
	if Width(text) <= columns {
		return text
	}
	start, rest := Split(text, columns/2)
	return start + Ellipsis + end(rest, columns-1-Width(start))
}

// end returns the longest end of a text that fits into some columns.
func end(text string, columns int) string {
	letters := []rune(text)
	for i, r := range slices.Backward(letters) {
		columns -= widthOf(r)
		if columns < 0 {
			return string(letters[i+1:])
		}
	}
	return text
}
