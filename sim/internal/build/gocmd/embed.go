package gocmd

import (
	"go/ast"
	"go/token"
	"io/fs"
	"os"
	"strings"
)

// EmbedPatterns returns the patterns of a Go file's go:embed directives.
func EmbedPatterns(text []byte) (patterns []string) {
	for line := range strings.Lines(string(text)) {
		if d, ok := ast.ParseDirective(token.NoPos, strings.TrimSpace(line)); ok && d.Tool == "go" && d.Name == "embed" {
			args, _ := d.ParseArgs() // the compiler reports an error
			for _, arg := range args {
				patterns = append(patterns, strings.TrimPrefix(arg.Arg, "all:"))
			}
		}
	}
	return patterns
}

// EmbeddedFiles returns the files below dir that a Go file embeds if it is compiled there. The go
// command cannot list those of a binding, which is not in the tree.
func EmbeddedFiles(dir string, text []byte) (names []string) {
	files := os.DirFS(dir)
	for _, pattern := range EmbedPatterns(text) {
		matches, _ := fs.Glob(files, pattern) // the build reports a bad pattern, and a file that cannot be read
		for _, match := range matches {
			_ = fs.WalkDir(files, match, func(name string, entry fs.DirEntry, err error) error {
				if err == nil && entry.Type().IsRegular() {
					names = append(names, name)
				}
				return err
			})
		}
	}
	return names
}
