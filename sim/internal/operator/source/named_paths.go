package source

import (
	"go/ast"
	"go/token"
	"os"
	"path/filepath"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/util/goparse"
)

// PathElements holds the names of files and folders that some code may use.
type PathElements map[string]bool

// AddText adds the elements of each path in a text, such as a variable or a command line.
func (e PathElements) AddText(text string) {
	for element := range strings.FieldsFuncSeq(text, func(c rune) bool { return strings.ContainsRune("/ =,:", c) }) {
		e[element] = true
	}
}

// AddFile adds the string literals of a Go file, apart from its imports. A file that does not parse adds its whole text.
func (e PathElements) AddFile(path string) {
	text, _ := os.ReadFile(path) // the build reports a file that it cannot read
	file, err := goparse.File(token.NewFileSet(), path, text)
	if err != nil {
		e.AddText(strings.ReplaceAll(string(text), `"`, " "))
		return
	}
	ast.Inspect(file, func(n ast.Node) bool {
		if literal, is := n.(*ast.BasicLit); is {
			e.AddText(StringOf(literal))
		}
		_, isImport := n.(*ast.ImportSpec)
		return !isImport
	})
}

// LeadTo reports whether code that runs in a folder may open a file. Any path to that file, whether it is relative or begins at
// the root of the repository, has the first element in which the file's path leaves the folder's.
func (e PathElements) LeadTo(dir, file string) bool {
	relative, _ := filepath.Rel(dir, file) // both are absolute
	for element := range strings.SplitSeq(filepath.ToSlash(relative), "/") {
		if element == ".." {
			continue
		}
		for pattern := range e {
			isMatch, _ := filepath.Match(pattern, element)         // most strings are no patterns
			isGlob := isMatch && strings.Trim(pattern, "*?") != "" // a lone star is common in rules of RBAC
			if pattern == element || isGlob {
				return true
			}
		}
		break
	}
	return false
}
