package patch

import (
	"cmp"
	"crypto/sha256"
	"go/ast"
	"go/token"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/util/goparse"
)

// A file is a source file. All edits refer to its original text, so no edit can match the code of another.
type file struct {
	// name is relative to the root of the Patcher.
	name   string
	text   []byte
	digest [sha256.Size]byte
	// syntax is nil until parse is called.
	syntax  *ast.File
	splices []splice
}

// A span is the bytes of a file from start up to, but without, end.
type span struct{ start, end int }

func (s span) overlaps(other span) bool { return s.start < other.end && other.start < s.end }

// A splice replaces a span, which may be empty, with a text.
type splice struct {
	span
	text string
}

// parse sets f.syntax. It tolerates errors after the package clause. The file may use the syntax of a newer Go than the one that has
// built vmreplay, and an anchor that the parser has missed makes its patch a misfit.
func (f *file) parse() error {
	if f.syntax != nil {
		return nil
	}
	syntax, err := goparse.File(token.NewFileSet(), f.name, f.text)
	if err != nil && !syntax.Package.IsValid() {
		return err
	}
	f.syntax = syntax
	return nil
}

func (f *file) offset(at token.Pos) int { return int(at - f.syntax.FileStart) }

func (f *file) spanOf(node ast.Node) span {
	return span{start: f.offset(node.Pos()), end: min(f.offset(node.End()), len(f.text))}
}

func (f *file) insertion(at token.Pos, text string) []splice {
	return []splice{{span: span{start: f.offset(at), end: f.offset(at)}, text: text}}
}

// find returns the places within a node that have the same tokens as code.
func (f *file) find(within ast.Node, code string) []span {
	whole := f.spanOf(within)
	words := significantWords(f.text[whole.start:whole.end])
	wanted := significantWords([]byte(code))
	var found []span
	for i := range len(words) - len(wanted) + 1 {
		candidate := words[i : i+len(wanted)]
		if len(wanted) > 0 && slices.EqualFunc(candidate, wanted, func(a, b word) bool { return a.text == b.text }) {
			last := candidate[len(candidate)-1]
			found = append(found, span{start: whole.start + candidate[0].offset, end: whole.start + last.offset + len(last.text)})
		}
	}
	return found
}

// edited returns the text with all splices. Insertions at one place keep the order in which they were made.
func (f *file) edited() []byte {
	slices.SortStableFunc(f.splices, func(a, b splice) int { return cmp.Or(a.start-b.start, a.end-b.end) })
	var text []byte
	copied := 0
	for _, s := range f.splices {
		text = append(text, f.text[copied:s.start]...)
		text = append(text, s.text...)
		copied = s.end
	}
	return append(text, f.text[copied:]...)
}
