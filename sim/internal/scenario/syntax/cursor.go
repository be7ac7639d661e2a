package syntax

import (
	"bytes"
	"strconv"
	"unicode"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"
)

func isBreak(r rune) bool {
	return r == '\n' || r == '\r' || r == '\u0085' || r == '\u2028' || r == '\u2029'
}

// A cursor iterates over the source text of one YAML scalar.
type cursor struct {
	text         []byte // the remaining text
	line, column int
	style        yaml.Style
}

// scalarCursor returns a cursor at the start of a scalar's content: after its anchor, its tag, and
// its opening quote or block indicator line.
func (r *Reader) scalarCursor(n *yaml.Node) *cursor {
	c := &cursor{text: r.raw, line: 1, column: 1, style: n.Style}
	for len(c.text) > 0 && (c.line < n.Line || c.line == n.Line && c.column < n.Column) {
		c.next()
	}
	for c.peek() == '&' || c.peek() == '!' {
		for len(c.text) > 0 && !unicode.IsSpace(c.peek()) {
			c.next()
		}
		for unicode.IsSpace(c.peek()) {
			c.next()
		}
	}
	switch {
	case n.Style&(yaml.LiteralStyle|yaml.FoldedStyle) != 0:
		for len(c.text) > 0 && !isBreak(c.next()) {
		}
	case n.Style&(yaml.SingleQuotedStyle|yaml.DoubleQuotedStyle) != 0:
		c.next()
	}
	return c
}

// peek returns the next character, or 0 at the end.
func (c *cursor) peek() rune {
	if len(c.text) == 0 {
		return 0
	}
	r, _ := utf8.DecodeRune(c.text)
	return r
}

func (c *cursor) next() rune {
	if len(c.text) == 0 {
		return 0
	}
	r, size := utf8.DecodeRune(c.text)
	c.text = c.text[size:]
	c.column++
	if isBreak(r) && (r != '\r' || c.peek() != '\n') {
		c.line, c.column = c.line+1, 1
	}
	return r
}

// visible advances past the next non-space character and returns that character's position.
func (c *cursor) visible() (line, column int) {
	for len(c.text) > 0 {
		line, column = c.line, c.column
		r := c.next()
		switch {
		case r == '\\' && c.style&yaml.DoubleQuotedStyle != 0:
			r = c.escaped()
		case r == '\'' && c.style&yaml.SingleQuotedStyle != 0:
			c.next() // a single quote is escaped by doubling it
		}
		if !unicode.IsSpace(r) {
			return line, column
		}
	}
	return c.line, c.column
}

// escaped reads the rest of an escape sequence in a double-quoted scalar.
func (c *cursor) escaped() rune {
	r := c.next()
	digits := map[rune]int{'x': 2, 'u': 4, 'U': 8}[r]
	if digits == 0 {
		if bytes.ContainsRune([]byte("nrtvfNLP_"), r) {
			return ' '
		}
		return r
	}
	var hex []rune
	for range digits {
		hex = append(hex, c.next())
	}
	code, _ := strconv.ParseUint(string(hex), 16, 32)
	return rune(code)
}

// place converts a 1-based line and column in a scalar's value to a position in the file. Quoting,
// escapes, folding and indentation only affect white space, so place counts the other characters:
// the k-th in the value is the k-th in the file after the start of the scalar.
func (r *Reader) place(n *yaml.Node, line, column int) Pos {
	before, onSpace := 0, true
	for _, letter := range n.Value {
		if line == 1 && column <= 1 {
			onSpace = unicode.IsSpace(letter)
			break
		}
		if letter == '\n' {
			line--
		} else if line == 1 {
			column--
		}
		if !unicode.IsSpace(letter) {
			before++
		}
	}
	c := r.scalarCursor(n)
	after := Pos{File: r.file, Line: c.line, Column: c.column}
	for range before {
		c.visible()
		after.Line, after.Column = c.line, c.column
	}
	if onSpace {
		return after
	}
	line, column = c.visible()
	return Pos{File: r.file, Line: line, Column: column}
}
