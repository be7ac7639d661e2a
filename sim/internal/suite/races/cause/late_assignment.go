package cause

import (
	"fmt"
	"go/ast"
	"go/types"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// explainLateAssignment moves the cause from the go statement of a goroutine that starts late to the line at which that
// goroutine assigns a variable, if the test fails at a line that uses the variable.
func explainLateAssignment(a *analysis.FailureAnalysis, r *races.Race) bool {
	isCause := func(s wire.AppliedStall) bool {
		return s.Verb == wire.SyncStart && len(s.Stack) > 0 && s.Stack[0] == r.Cause && a.Failing.End < s.At+s.Delay
	}
	if !slices.ContainsFunc(a.Stalls(), isCause) {
		return false
	}
	variable, line := firstSharedAssignment(a.Suite().Module, r.Cause, r.Failure.Stack)
	if variable == nil {
		return false
	}
	r.Cause.Line = line
	r.Evidence = append(r.Evidence, fmt.Sprintf("the test uses %s before that goroutine assigns it at %s, so assign it before the go statement", variable.Name(), r.Cause))
	return true
}

// firstSharedAssignment returns the first outer variable that the function literal of a go statement assigns, and that any of
// some lines mentions. The variable is nil if there is none.
func firstSharedAssignment(module suite.Module, goStatement wire.StackLine, uses []wire.StackLine) (_ types.Object, line int) {
	for _, f := range source.Valid(source.Read(module.Absolute(goStatement.File))) {
		statements := source.Nodes[*ast.GoStmt](f.File)
		i := slices.IndexFunc(statements, func(g *ast.GoStmt) bool { return source.Line(g.Pos()) == goStatement.Line })
		if i < 0 {
			continue
		}
		info := resolveNames(f)
		for _, statement := range source.Nodes[ast.Stmt](statements[i].Call) {
			for _, target := range targetsOf(statement) {
				v := info.ObjectOf(variableOf(target))
				if v == nil {
					continue
				}
				isOuter := v.Pos() < statements[i].Pos() || v.Pos() > statements[i].End()
				isUsedAt := func(use wire.StackLine) bool { return hasIdentifier(module.Absolute(use.File), use.Line, v.Name()) }
				if isOuter && slices.ContainsFunc(uses, isUsedAt) {
					return v, source.Line(target.Pos())
				}
			}
		}
	}
	return nil, 0
}
