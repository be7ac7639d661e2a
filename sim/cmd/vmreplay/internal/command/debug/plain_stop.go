package debug

import (
	"fmt"
	"go/ast"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine/callstack"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/racefile"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/goparse"
)

// firstStop returns where a passing test stops: after its first operation, or else at its first line.
func firstStop(v *racefile.View, s *suite.BuiltSuite) (raceStop, error) {
	for _, r := range v.Rows {
		if canStopAt(v, r) && r.Operation.ByTest() {
			return raceStop{row: r, why: ", which is the test's first operation"}, nil
		}
	}
	line := declarationOf(v.Test.Test, s.Dir)
	if line.File == "" {
		return raceStop{}, fmt.Errorf("expected the declaration of %q in %s to stop at, found none: name a step with --at", v.Test.Name, s.Package())
	}
	line.File = s.Module.Relative(line.File)
	return raceStop{lines: []wire.StackLine{line}}, nil
}

// declarationOf returns the line of a spec or of a top-level Go test, or the zero value.
func declarationOf(test wire.Test, dir string) wire.StackLine {
	if test.Place != "" {
		place := callstack.Parse(test.Place)
		return wire.StackLine{File: place.File, Line: place.Line}
	}
	top, _, _ := strings.Cut(test.Name, "/")
	names, _ := fs.Glob(os.DirFS(dir), "*_test.go") // the pattern is valid
	positions := token.NewFileSet()
	for _, name := range names {
		path := filepath.Join(dir, name)
		file, _ := goparse.Read(positions, path) // the rest of a file with newer syntax may have the test
		if file == nil {
			continue
		}
		for _, declaration := range file.Decls {
			if f, isFunction := declaration.(*ast.FuncDecl); isFunction && f.Recv == nil && f.Name.Name == top {
				return wire.StackLine{File: path, Line: positions.Position(f.Pos()).Line, Function: top}
			}
		}
	}
	return wire.StackLine{}
}
