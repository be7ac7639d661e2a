package cause

import (
	"go/ast"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// A FileReader returns the text of a file that a waypoint names, or nil.
type FileReader func(file string) []byte

// SourceIn returns the source of the module in dir. A nested module may also build files of a module above it.
func SourceIn(dir string) FileReader {
	return func(file string) []byte {
		for at, _ := filepath.Abs(dir); dir != "" && at != filepath.Dir(at); at = filepath.Dir(at) {
			if text, err := os.ReadFile(filepath.Join(at, file)); err == nil {
				return text
			}
		}
		return nil
	}
}

// A routine is a function or a closure in the operator's source. Unlike a path, it also shows the code that no run
// has reached.
type routine struct {
	frame
	// declaration contains body, which is that of the function or of one of its closures.
	declaration *ast.FuncDecl
	body        *ast.BlockStmt
	signature   *ast.FuncType
	// blocks are the conditional blocks of the routine, outer ones first.
	blocks []*engine.Waypoint
}

// A listing holds the routines of the files in which some code has run.
type listing struct {
	// byStart is indexed by File and start, and byName by the name of a declaration without its receiver.
	byStart map[frame]*routine
	byName  map[string][]*routine
}

// newListing parses the files of a program. It leaves out a file that is not the one that was built, for example
// because a patch or an edit has changed the file.
func newListing(p *program, read FileReader) *listing {
	l := &listing{byStart: map[frame]*routine{}, byName: map[string][]*routine{}}
	if read == nil {
		return l
	}
	for _, name := range slices.Sorted(maps.Keys(p.places)) {
		file := source.Parse(name, read(name))
		if file.Err != nil {
			continue
		}
		written := source.Waypoints(source.Positions, file.File, file.Text, name)
		isWritten := map[engine.Waypoint]bool{}
		for _, w := range written {
			isWritten[w.Waypoint] = true
		}
		if !slices.ContainsFunc(p.places[name], func(w *engine.Waypoint) bool { return !isWritten[*w] }) {
			l.add(file, name, written)
		}
	}
	return l
}

func (l *listing) add(file *source.File, name string, written []source.Waypoint) {
	for _, declaration := range file.Functions() {
		add := func(n ast.Node, signature *ast.FuncType, body *ast.BlockStmt) *routine {
			r := &routine{declaration: declaration, body: body, signature: signature}
			r.File, r.Function, r.Line, r.start = name, source.FunctionName(declaration), source.Line(n.Pos()), source.Line(n.Pos())
			l.byStart[startOf(name, r.start)] = r
			return r
		}
		for _, closure := range source.Nodes[*ast.FuncLit](declaration) {
			add(closure, closure.Type, closure.Body)
		}
		l.byName[declaration.Name.Name] = append(l.byName[declaration.Name.Name], add(declaration, declaration.Type, declaration.Body))
	}
	for i := range written {
		if w := &written[i].Waypoint; w.Kind == engine.EntersBlock && l.of(w) != nil {
			l.of(w).blocks = append(l.of(w).blocks, w)
		}
	}
}

func startOf(file string, start int) (f frame) {
	f.File, f.start = file, start
	return f
}

// of returns the routine that a waypoint is in, or nil.
func (l *listing) of(w *engine.Waypoint) *routine { return l.byStart[startOf(w.File, w.Start)] }

// entered returns the routines in which a path has a waypoint, in the order of their first one.
func (l *listing) entered(path []visit) (all []*routine) {
	seen := map[*routine]bool{nil: true}
	for _, v := range path {
		if r := l.of(v.Waypoint); !seen[r] {
			seen[r], all = true, append(all, r)
		}
	}
	return all
}

// at returns the position of a node of the routine.
func (r *routine) at(n ast.Node) frame {
	f := r.frame
	f.Line = source.Line(n.Pos())
	return f
}

// nodesOf returns the nodes of type T in a routine, without those of its closures.
func nodesOf[T ast.Node](r *routine) (all []T) {
	ast.Inspect(r.body, func(n ast.Node) bool {
		if found, ok := n.(T); ok {
			all = append(all, found)
		}
		_, isClosure := n.(*ast.FuncLit)
		return !isClosure
	})
	return all
}

// A turn is the place at which a path turns away from a line of a routine.
type turn struct {
	// last is the index of the visit at which the routine returns, or -1 if the routine skips block.
	last  int
	block *engine.Waypoint
}

// turnBefore returns where a path that enters the routine turns away from one of its lines, or nil if the path gets there.
func (r *routine) turnBefore(path []visit, line int) *turn {
	var skipped *engine.Waypoint
	for _, block := range r.blocks {
		if encloses(block, line) && !passes(path, block) {
			skipped = block
			break
		}
	}
	if skipped != nil {
		line = skipped.Line
	}
	last := lastIndex(path, func(v visit) bool { return r.has(v.Waypoint) })
	// The path may hold several calls of the routine. An early return in the last call explains nothing if another call has
	// reached the line or gone beyond it.
	getsPast := slices.ContainsFunc(path, func(v visit) bool { return r.has(v.Waypoint) && v.Kind != engine.EntersFunction && v.End >= line })
	switch {
	case last >= 0 && isReturn(path[last].Waypoint) && !getsPast:
		return &turn{last: last}
	case skipped != nil:
		return &turn{last: -1, block: skipped}
	}
	return nil
}

func passes(path []visit, w *engine.Waypoint) bool {
	return slices.ContainsFunc(path, func(v visit) bool { return *v.Waypoint == *w })
}

// failsAt reports whether a return statement returns an error, as far as the syntax shows it.
func (l *listing) failsAt(w *engine.Waypoint) bool {
	r := l.of(w)
	if r == nil || w.Kind != engine.ReturnsValue || r.signature.Results == nil {
		return false
	}
	results := r.signature.Results.List
	return len(results) > 0 && source.Name(results[len(results)-1].Type) == "error"
}
