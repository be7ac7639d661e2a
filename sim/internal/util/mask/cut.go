package mask

import (
	"regexp"
	"strings"
)

// pieceLength is the length from which the rest of a value beside an ellipsis is masked.
const pieceLength = 8

// maxPieces bounds the memory for the many keys that a search may generate.
const maxPieces = 1 << 19

var ellipsis = regexp.MustCompile(`…|\.\.\.`)

func (x *index) addPieces(s *secret) {
	isStructured := strings.ContainsAny(s.Value, " \n\"") // its pieces are words of other texts too
	if isStructured || len(s.Value) > maxLayered || len(x.pieces) > maxPieces {
		return
	}
	for _, text := range []string{s.Value, spell(s.Value, "B")} {
		for i := 0; i+pieceLength <= len(text); i++ {
			x.pieces[text[i:i+pieceLength]] = true
		}
	}
}

// replaceCut replaces what is left of a secret where a message has been shortened.
func (x *index) replaceCut(text string) string {
	var out strings.Builder
	done := 0
	for _, at := range ellipsis.FindAllStringIndex(text, -1) {
		if at[0] < done {
			continue
		}
		from := at[0]
		for i := at[0] - pieceLength; i >= done && x.isPiece(text, i); i-- {
			from = i
		}
		to := at[1]
		for i := at[1]; i+pieceLength <= len(text) && x.isPiece(text, i); i++ {
			to = i + pieceLength
		}
		out.WriteString(text[done:from])
		if from < at[0] {
			out.WriteString(hidden)
		}
		out.WriteString(text[at[0]:at[1]])
		if to > at[1] {
			out.WriteString(hidden)
		}
		done = to
	}
	return out.String() + text[done:]
}

// isPiece leaves out a backslash, whose replacement could break an escape.
func (x *index) isPiece(text string, i int) bool {
	piece := text[i : i+pieceLength]
	isEscaped := i > 0 && text[i-1] == '\\'
	return x.pieces[piece] && !isEscaped && !strings.Contains(piece, `\`)
}
