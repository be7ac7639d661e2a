package cause

import (
	"fmt"
	"go/ast"
	"go/types"
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// racingVariables names the variable or field of a data race by its declaration. That is the only one which the line of a
// write assigns, and which the other line mentions. The result is nil if there are none or several.
//
// The address in the detector's report would not do, because it differs between runs, and freed memory is used again.
func racingVariables(s *suite.BuiltSuite, race *wire.DataRace) (names []string) {
	if !runquery.HoldsForAll(race.Accesses[:], isDirectAccess) {
		return nil
	}
	for i, access := range race.Accesses {
		if access.Kind != wire.AccessWrite {
			continue
		}
		other := race.Accesses[1-i].Line()
		for _, v := range assignedVariables(s.Module.Absolute(access.Line().File), access.Line().Line) {
			name := fmt.Sprintf("variable %s at %s:%d", v.Name(), s.Module.Relative(source.PathOf(v.Pos())), source.Line(v.Pos()))
			if hasIdentifier(s.Module.Absolute(other.File), other.Line, v.Name()) && !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	if len(names) > 1 {
		return nil
	}
	return names
}

// isDirectAccess is false if the user's line only calls a library, which has variables of its own.
func isDirectAccess(access wire.MemoryAccess) bool {
	return len(access.Stack) > 0 && access.Site.Function == access.Stack[0].Function && access.Site.Line == access.Stack[0].Line
}

func hasIdentifier(path string, line int, name string) bool {
	isMention := func(id *ast.Ident) bool { return id.Name == name && source.Line(id.Pos()) == line }
	return slices.ContainsFunc(source.Read(path), func(f *source.File) bool {
		return slices.ContainsFunc(source.Nodes[*ast.Ident](f.File), isMention)
	})
}

// assignedVariables returns the variables and fields of a file's own package that a line changes.
func assignedVariables(path string, line int) (all []types.Object) {
	for _, f := range source.Valid(source.Read(path)) {
		info := resolveNames(f)
		for _, statement := range source.Nodes[ast.Stmt](f.File) {
			for _, target := range targetsOf(statement) {
				v := info.ObjectOf(variableOf(target))
				if v != nil && v.Name() != "_" && source.Line(target.Pos()) == line {
					all = append(all, v)
				}
			}
		}
	}
	return all
}

// resolveNames checks the types of a file's package without its imports, which would take minutes to load.
func resolveNames(f *source.File) *types.Info {
	files := []*ast.File{f.File}
	paths, _ := filepath.Glob(filepath.Join(filepath.Dir(f.Path), "*.go")) // without them, fewer names are resolved
	for _, other := range source.Valid(source.Read(paths...)) {
		if other.Path != f.Path && other.Name.Name == f.Name.Name {
			files = append(files, other.File)
		}
	}
	info := &types.Info{Defs: map[*ast.Ident]types.Object{}, Uses: map[*ast.Ident]types.Object{}}
	tolerant := types.Config{Error: func(error) {}}
	_, _ = tolerant.Check(f.Name.Name, source.Positions, files, info) // each import is an error
	return info
}

// targetsOf returns the expressions that a statement changes.
func targetsOf(statement ast.Stmt) []ast.Expr {
	switch s := statement.(type) {
	case *ast.AssignStmt:
		return s.Lhs
	case *ast.IncDecStmt:
		return []ast.Expr{s.X}
	case *ast.ExprStmt:
		call, isCall := s.X.(*ast.CallExpr)
		if isCall && len(call.Args) > 0 && slices.Contains([]string{"delete", "clear"}, types.ExprString(call.Fun)) {
			return call.Args[:1]
		}
	}
	return nil
}

// variableOf returns the name items for c.items[key]. It returns nil for *p, because a pointer may lead anywhere.
func variableOf(target ast.Expr) *ast.Ident {
	switch e := target.(type) {
	case *ast.Ident:
		return e
	case *ast.SelectorExpr:
		return e.Sel
	case *ast.IndexExpr:
		return variableOf(e.X)
	}
	return nil
}
