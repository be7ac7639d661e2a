package patch

import (
	"cmp"
	"go/scanner"
	"go/token"
	"slices"
	"strings"
)

// A word is a token with its offset in the scanned text.
type word struct {
	offset int
	text   string
}

// implicitSemicolon is the text of the semicolon that the scanner inserts at the end of a line.
const implicitSemicolon = "\n"

// scan returns the tokens and directives of some code, which need not parse.
func scan(code []byte) []word {
	positions := token.NewFileSet().AddFile("", -1, len(code))
	var s scanner.Scanner
	s.Init(positions, code, nil, scanner.ScanComments)
	var words []word
	for {
		at, kind, literal := s.Scan()
		if kind == token.EOF {
			return words
		}
		if kind != token.COMMENT || strings.HasPrefix(literal, "//go:") {
			words = append(words, word{offset: positions.Offset(at), text: cmp.Or(literal, kind.String())})
		}
	}
}

// significantWords is scan without semicolons, which depend on where lines end.
func significantWords(code []byte) []word {
	return slices.DeleteFunc(scan(code), func(w word) bool { return w.text == implicitSemicolon || w.text == ";" })
}

// joinLines returns code as one line with the same meaning.
func joinLines(code string) string {
	text := []byte(strings.TrimSpace(code))
	for _, w := range scan(text) {
		if w.text == implicitSemicolon && w.offset < len(text) {
			text[w.offset] = ';'
		}
	}
	return strings.ReplaceAll(string(text), "\n", " ")
}
