package classify

import (
	"fmt"
	"go/ast"
	"go/token"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// doubtMockedValue needs a write that differs from that of a passing run only in values which the code under test does not spell
// out, in a reconcile that takes a result from a mock with a state. A retry calls such a mock once more, and gets its next value
// where the real collaborator may repeat the first.
func doubtMockedValue(s lastingState) (_ analysis.ControlVerdict, holds bool) {
	write, values := runquery.OtherValues(s.failing, s.passing)
	if write == nil || runquery.LostUpdateIn(s.failing, s.passing) != nil {
		return analysis.ControlVerdict{}, false
	}
	mock, call, isCalled := mockCalledFor(s.Suite(), write, s.failing.Operations)
	if !isCalled || slices.ContainsFunc(values, func(value string) bool { return isSpelledOut(s.Suite().Module, value) }) {
		return analysis.ControlVerdict{}, false
	}
	text := fmt.Sprintf("the write at %s has another value than in a passing run, and the call at %s takes its result from a mock with a state: "+
		"if the real code would repeat its answer, let the mock do that too", write.Stack[0], call)
	v := analysis.Undecided(text)
	v.Double = runquery.Interference{Text: text, Place: mock}
	return v, true
}

// mockCalledFor returns a function of statefulMocks, and a call of its name in the reconcile of a write. A call that has made a
// request does not count, because its state is in the cluster.
func mockCalledFor(s *suite.BuiltSuite, write *suite.Operation, run []*suite.Operation) (mock, call wire.StackLine, ok bool) {
	mocks := statefulMocks(s.Dir)
	placeOf := func(n ast.Node) wire.StackLine {
		return wire.StackLine{File: s.Module.Relative(source.PathOf(n.Pos())), Line: source.Line(n.Pos())}
	}
	for _, c := range callsAround(s.Module, write.Stack) {
		place := placeOf(c)
		isAtCall := func(line wire.StackLine) bool { return line.File == place.File && line.Line == place.Line }
		makesRequest := slices.ContainsFunc(run, func(o *suite.Operation) bool { return slices.ContainsFunc(o.Stack, isAtCall) })
		method, isSelected := c.Fun.(*ast.SelectorExpr)
		if isSelected && mocks[method.Sel.Name] != nil && !makesRequest {
			return placeOf(mocks[method.Sel.Name]), place, true
		}
	}
	return wire.StackLine{}, wire.StackLine{}, false
}

// callsAround returns the calls in the functions of a stack outside the test files, and in the functions of their packages that
// those call.
func callsAround(m suite.Module, stack []wire.StackLine) (calls []*ast.CallExpr) {
	for _, line := range slices.DeleteFunc(slices.Clone(stack), wire.StackLine.InTestFile) {
		path := m.Absolute(line.File)
		var unvisited, visited []*ast.FuncDecl
		for _, f := range source.Valid(source.Read(source.Package(filepath.Dir(path))...)) {
			for _, function := range f.Functions() {
				if f.Path == path && source.Spans(function, line.Line) {
					visited = append(visited, function)
				} else {
					unvisited = append(unvisited, function)
				}
			}
		}
		for i := 0; i < len(visited); i++ {
			for _, call := range source.Nodes[*ast.CallExpr](visited[i]) {
				calls = append(calls, call)
				isCalled := func(function *ast.FuncDecl) bool { return function.Name.Name == source.Name(call.Fun) }
				for k := slices.IndexFunc(unvisited, isCalled); k >= 0; k = slices.IndexFunc(unvisited, isCalled) {
					visited = append(visited, unvisited[k])
					unvisited = slices.Delete(unvisited, k, k+1)
				}
			}
		}
	}
	return calls
}

// statefulMocks returns the methods, and the function literals in fields, that the test files of a folder declare, if they
// return more than an error and may do so differently each time. The key is the name of the method or field.
func statefulMocks(dir string) map[string]ast.Node {
	mocks := map[string]ast.Node{}
	add := func(name string, declaration ast.Node, signature *ast.FuncType, body *ast.BlockStmt) {
		if body != nil && returnsValue(signature) && mayHaveState(body) && mocks[name] == nil {
			mocks[name] = declaration
		}
	}
	addField := func(field, value ast.Expr) {
		if literal, isFunction := value.(*ast.FuncLit); isFunction {
			add(source.Name(field), literal, literal.Type, literal.Body)
		}
	}
	paths, _ := filepath.Glob(filepath.Join(dir, "*_test.go")) // without them, no value counts as a mock's
	for _, f := range source.Valid(source.Read(paths...)) {
		for n := range ast.Preorder(f.File) {
			switch n := n.(type) {
			case *ast.FuncDecl:
				if n.Recv != nil {
					add(n.Name.Name, n, n.Type, n.Body)
				}
			case *ast.KeyValueExpr:
				addField(n.Key, n.Value)
			case *ast.AssignStmt:
				if _, isField := n.Lhs[0].(*ast.SelectorExpr); isField {
					addField(n.Lhs[0], n.Rhs[0])
				}
			}
		}
	}
	return mocks
}

func returnsValue(signature *ast.FuncType) bool {
	return signature.Results != nil && slices.ContainsFunc(signature.Results.List, func(result *ast.Field) bool { return source.Name(result.Type) != "error" })
}

// mayHaveState reports whether a function changes a variable, or calls a method, which may do so as calls.Add(1) does.
func mayHaveState(body *ast.BlockStmt) bool {
	return slices.ContainsFunc(source.Nodes[ast.Node](body), func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.IncDecStmt:
			return true
		case *ast.AssignStmt:
			return n.Tok != token.DEFINE
		case *ast.CallExpr:
			_, mayBeMethod := n.Fun.(*ast.SelectorExpr)
			return mayBeMethod
		}
		return false
	})
}

// isSpelledOut reports whether a value is a truth value, or a word that is a string in the module's code. The controller has then
// chosen the value itself, as with a phase.
func isSpelledOut(m suite.Module, value string) bool {
	if !strings.ContainsFunc(value, unicode.IsLetter) {
		return false
	}
	if _, err := strconv.ParseBool(value); err == nil {
		return true
	}
	isNoCode := func(path string) bool { return !source.IsCode(path) }
	paths, _ := source.List(m.Dir, nil) // a folder that cannot be read spells nothing out
	return len(source.Containing(slices.DeleteFunc(paths, isNoCode), strconv.Quote(value))) > 0
}
