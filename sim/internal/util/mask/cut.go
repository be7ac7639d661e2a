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
	limit := maxPieces
	if s.IsOfLine {
		limit /= 2 // the lines of a large file must leave room for other secrets
	}
	if isStructured || len(s.Value) > maxLayered || len(x.pieces) > limit {
		return
	}
	mayBeOrdinary := mayBeOwn(s.Value)
	for _, text := range []string{s.Value, spell(s.Value, "B")} {
		for i := 0; i+pieceLength <= len(text); i++ {
			if piece := text[i : i+pieceLength]; x.pieces[piece] == nil || !mayBeOrdinary {
				x.pieces[piece] = s
			}
		}
	}
}

// replaceCut replaces what is left of a secret where a message has been shortened.
func (r *registry) replaceCut(text string) string {
	var out strings.Builder
	done := 0
	for _, at := range ellipsis.FindAllStringIndex(text, -1) {
		if at[0] < done {
			continue
		}
		from := at[0]
		for i := at[0] - pieceLength; i >= done && r.isPiece(text, i); i-- {
			from = i
		}
		to := at[1]
		for i := at[1]; i+pieceLength <= len(text) && r.isPiece(text, i); i++ {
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
func (r *registry) isPiece(text string, i int) bool {
	piece := text[i : i+pieceLength]
	isEscaped := i > 0 && text[i-1] == '\\'
	s := r.index.pieces[piece]
	if s == nil || isEscaped || strings.Contains(piece, `\`) {
		return false
	}
	return !r.isOrdinary(s)
}
