package suite

import (
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/mod/modfile"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A Module is the Go module of a suite.
type Module struct {
	Path, Dir string
	// CompiledIn, if set, is the folder in which the compiler has seen the files of Dir, through an overlay.
	CompiledIn string `json:",omitempty"`
}

// Relative returns the name of a source file relative to the module, also under -trimpath. Any other file keeps its name.
func (m Module) Relative(file string) string {
	for _, root := range []string{m.Dir, m.CompiledIn, m.Path} {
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

// Locate makes the files of a failure relative. If the suite's output names a line of a library, as for a nil pointer or an
// assertion with too large an offset, the place becomes the innermost line of the module.
func (m Module) Locate(f *wire.FailedAssertion) {
	f.Deadlock = f.Deadlock.WithFiles(m.Relative)
	f.Place.File, f.Stack = m.Relative(f.Place.File), m.OwnLines(f.Stack)
	for _, q := range f.Queues {
		for i := range q.EndedWorkers {
			place := &q.EndedWorkers[i].Place
			place.File = m.Relative(place.File)
		}
	}
	isOwn := !filepath.IsAbs(f.Place.File) && len(m.OwnLines([]wire.StackLine{f.Place})) > 0
	if !isOwn && len(f.Stack) > 0 {
		f.Place = wire.StackLine{File: f.Stack[0].File, Line: f.Stack[0].Line}
	}
}

// OwnLines makes the files of a stack relative, and leaves out those of dependencies. The test binary goes by the names of functions,
// and the compiler names a library's function literal after the user's function into which it has inlined it.
func (m Module) OwnLines(stack []wire.StackLine) (kept []wire.StackLine) {
	for _, f := range stack {
		f.File = m.Relative(f.File)
		if !strings.Contains(f.File, "@v") && !strings.HasPrefix(f.File, "vendor/") {
			kept = append(kept, f)
		}
	}
	return kept
}

// LocatePlace makes the files of a place relative.
func (m Module) LocatePlace(p *wire.SyncPlace) {
	p.Site.File = m.Relative(p.Site.File)
	p.Line.File = m.Relative(p.Line.File)
	p.Creator.File = m.Relative(p.Creator.File)
	p.Stack = m.OwnLines(p.Stack)
}

// RelativeTo writes a path below dir as the go command would take it, and returns any other path unchanged.
func RelativeTo(dir, path string) string {
	switch rel, err := filepath.Rel(dir, path); {
	case err != nil || !filepath.IsLocal(rel):
		return path
	case rel == ".":
		return rel
	default:
		return "./" + rel
	}
}

// ModuleOf returns the module that contains a folder.
func ModuleOf(dir string) Module {
	for root := dir; ; root = filepath.Dir(root) {
		if text, err := os.ReadFile(filepath.Join(root, "go.mod")); err == nil {
			return Module{Path: modfile.ModulePath(text), Dir: root}
		} else if root == filepath.Dir(root) {
			return Module{Dir: dir}
		}
	}
}
