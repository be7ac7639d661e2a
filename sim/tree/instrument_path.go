package tree

import (
	"fmt"
	"go/ast"
	"go/token"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// markPath appends to added the code that records the waypoints of a file. text is its source, and path
// its name in recorded locations.
func markPath(added map[token.Pos]string, files *token.FileSet, file *ast.File, text []byte, path string) {
	for _, w := range source.Waypoints(files, file, text, path) {
		added[w.At] += fmt.Sprintf(" if vmreplay_traced.Traced.Load() { vmreplay_traced.Ran(%q) };", w.Encode())
	}
}
