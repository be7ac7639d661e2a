package suite

import (
	"path/filepath"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// A Module is the Go module of a suite.
type Module struct{ Path, Dir string }

// Relative returns the name of a source file relative to the module, also under -trimpath. Any other file keeps its name.
func (m Module) Relative(file string) string {
	for _, root := range []string{m.Dir, m.Path} {
		if rest, ok := strings.CutPrefix(file, root+"/"); ok && root != "" {
			return rest
		}
	}
	return file
}

// Absolute is the inverse of Relative.
func (m Module) Absolute(file string) string {
	if filepath.IsAbs(file) {
		return file
	}
	return filepath.Join(m.Dir, file)
}

// Own makes the files of a stack relative, and leaves out those of dependencies. The guest goes by the names of functions,
// and the compiler names a library's function literal after the user's function into which it has inlined it.
func (m Module) Own(stack []wire.Frame) (kept []wire.Frame) {
	for _, f := range stack {
		if f.File = m.Relative(f.File); !strings.Contains(f.File, "@v") && !strings.HasPrefix(f.File, "vendor/") {
			kept = append(kept, f)
		}
	}
	return kept
}
