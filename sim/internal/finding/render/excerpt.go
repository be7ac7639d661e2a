package render

import (
	"fmt"
	"go/ast"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// Quote returns a line of a Go file, with the previous non-blank line as context, unless that line only
// closes brackets. If the requested line is not in the named function, the file differs from the one that
// was built, and the excerpt has no text.
func Quote(file string, line int, function string) *Excerpt {
	e := &Excerpt{File: file, Line: line, Function: function}
	text, err := os.ReadFile(file)
	lines := splitLines(text)
	if err != nil || line < 1 || line > len(lines) || !isIn(source.Parse(file, text), line, function) {
		return e
	}
	for n := line; n > 0 && len(e.Lines) < 2; n-- {
		if n == line || strings.TrimSpace(lines[n-1]) != "" {
			e.Lines = slices.Insert(e.Lines, 0, SourceLine{n, lines[n-1]})
		}
	}
	if len(e.Lines) > 1 && strings.Trim(e.Lines[0].Text, " \t})],") == "" {
		e.Lines = e.Lines[1:]
	}
	return e
}

func splitLines(text []byte) []string {
	return strings.Split(strings.ReplaceAll(strings.ToValidUTF8(string(text), "\uFFFD"), "\r\n", "\n"), "\n")
}

// isIn reports whether a line of a file belongs to a function, which is named as in a call stack:
// "(*Reconciler).ensure.func1". The function literals of package variables have the name init or glob.
func isIn(file *source.File, line int, function string) bool {
	declaration := file.DeclarationAt(line)
	if file.Err != nil || declaration == nil {
		return false
	}
	names := strings.FieldsFunc(function, func(r rune) bool { return strings.ContainsRune(".()*[]-", r) })
	if f, ok := declaration.(*ast.FuncDecl); ok {
		return function == "" || slices.Contains(names, f.Name.Name)
	}
	return function == "" || slices.Contains(names, "init") || slices.Contains(names, "glob")
}

// Changed reports whether the file no longer has the quoted lines at their numbers.
func (e *Excerpt) Changed() bool {
	text, _ := os.ReadFile(e.File) // a file that cannot be read has none of the lines
	now := splitLines(text)
	return slices.ContainsFunc(e.Lines, func(l SourceLine) bool { return l.Number < 1 || l.Number > len(now) || now[l.Number-1] != l.Text })
}

// DropOutdatedSource replaces the source lines with a note if their file has changed since. It keeps them if the
// file does not exist, as where reports are merged without a checkout.
func (f *Description) DropOutdatedSource() {
	if f.Source == nil || !f.Source.Changed() {
		return
	}
	if _, err := os.Stat(f.Source.File); err == nil {
		f.Source = &Excerpt{File: f.Source.File, Line: f.Source.Line, Function: f.Source.Function}
		f.Notes = slices.Concat([]string{OutdatedSource}, f.Notes)
	}
}

// OutdatedSource is the note of a finding whose marked line has changed.
const OutdatedSource = "the file has changed since that code ran, so the line number may be wrong"

// Position returns the file and the line: "internal/controller/create.go:77".
func (e *Excerpt) Position() string { return e.File + ":" + strconv.Itoa(e.Line) }

// listing returns the numbered lines without their common indentation.
func (e *Excerpt) listing() (lines []string) {
	indent := -1
	for _, l := range e.Lines {
		if n := len(l.Text) - len(strings.TrimLeft(l.Text, "\t ")); indent < 0 || n < indent {
			indent = n
		}
	}
	for _, l := range e.Lines {
		marker := " "
		if l.Number == e.Line {
			marker = ">"
		}
		lines = append(lines, fmt.Sprintf("%s %*d | %s", marker, len(strconv.Itoa(e.Line)), l.Number, verbatim(l.Text[indent:])))
	}
	return lines
}
