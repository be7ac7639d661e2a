package source

import (
	"bytes"
	"go/ast"
	"go/token"
	"os"
	"slices"
	"sync"
	"weak"

	"github.com/vmreplay/vmreplay/sim/internal/util/goparse"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// A File is a parsed Go file with its comments.
type File struct {
	*ast.File
	// Path is absolute.
	Path string
	Text []byte
	// Err is a *goparse.FileError, or nil. After an error, the tree holds what the parser could read.
	Err error
}

// Positions resolves the positions of all files. The order of positions in different files depends on which
// stage asked first, so callers must compare positions only within one file.
var Positions = token.NewFileSet()

// maxRetained limits the size, in bytes of text, of the files that the index keeps although no stage refers to
// them. A syntax tree takes about ten times the memory of its text.
const maxRetained = 8 << 20

// index holds the last version of each file that was parsed.
var index = struct {
	sync.Mutex
	byPath map[string]weak.Pointer[File]
	// retained keeps the first files from being collected, and retainedSize is the size of their text.
	retained     []*File
	retainedSize int
}{byPath: map[string]weak.Pointer[File]{}}

// Parse returns the syntax of a file that the caller has read. The caller must not modify text afterwards.
func Parse(path string, text []byte) *File {
	path = userfile.Absolute(path)
	index.Lock()
	defer index.Unlock()
	if known := index.byPath[path].Value(); known != nil && bytes.Equal(known.Text, text) {
		return known
	}
	file := &File{Path: path, Text: text}
	file.File, file.Err = goparse.WithComments(Positions, path, text)
	index.byPath[path] = weak.Make(file)
	if index.retainedSize+len(text) <= maxRetained {
		index.retained = append(index.retained, file)
		index.retainedSize += len(text)
	}
	return file
}

// Containing returns the files whose text contains one of the words. Searching the text first spares parsing
// most of a repository. Files that cannot be read are left out, but not those with syntax errors: see Valid.
func Containing(paths []string, words ...string) (files []*File) {
	for _, path := range paths {
		text, err := os.ReadFile(path)
		if err == nil && slices.ContainsFunc(words, func(word string) bool { return bytes.Contains(text, []byte(word)) }) {
			files = append(files, Parse(path, text))
		}
	}
	return files
}

// Read is like Containing, whatever the text of the files.
func Read(paths ...string) []*File { return Containing(paths, "") }

// Valid deletes the files with syntax errors from a list. The build reports a mistake, and coverage.Load lists
// the files that only vmreplay cannot parse.
func Valid(files []*File) []*File {
	return slices.DeleteFunc(files, func(f *File) bool { return f.Err != nil })
}

// Header returns the package name and the import paths of a Go file. It stops reading after the imports, so it is
// cheap enough for every file of a repository, and the index does not keep the result.
func Header(text []byte) (pkg string, imports []string, _ error) {
	file, err := goparse.Header(text)
	if err != nil {
		return "", nil, err
	}
	for _, spec := range file.Imports {
		imports = append(imports, StringOf(spec.Path))
	}
	return file.Name.Name, imports, nil
}

// Line returns the line of a position in its file. It ignores //line directives.
func Line(at token.Pos) int { return Positions.PositionFor(at, false).Line }

// PathOf returns the File.Path of the file that has a position.
func PathOf(at token.Pos) string { return Positions.PositionFor(at, false).Filename }

// Spans reports whether a node covers a line of its file.
func Spans(n ast.Node, line int) bool { return Line(n.Pos()) <= line && line <= Line(n.End()) }
