package expr

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/google/cel-go/cel"
	"github.com/google/cel-go/common/ast"
	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/common/types/ref"
	"github.com/google/cel-go/interpreter"
)

// A Program is one compiled expression. It keeps no state, so it may be shared
// between runs and goroutines.
type Program struct {
	comparisons func() []comparison // plans them once, when Differences first needs them

	source string
	cel    cel.Program
	loops  bool
	folds  []*fold
	kinds  []string
	named  map[string][]string // the keys read, for kinds that are read only by constant keys
	tree   *ast.AST
	paths  []*path
	byNode map[int64]*path
}

// Kinds returns the sorted names of the kinds that the program can read.
func (p *Program) Kinds() []string { return slices.Clone(p.kinds) }

// Reads reports whether the program can read the given object. The key is "namespace/name", or
// "name" for a cluster-scoped object.
func (p *Program) Reads(kind, key string) bool {
	if named, ok := p.named[kind]; ok {
		return slices.Contains(named, key)
	}
	return slices.Contains(p.kinds, kind)
}

// Eval reports whether the expression is true in w. If it reads a missing object or field without a
// guard or default, Eval returns false and an *Absent error. Any other error is a bug in the
// expression.
func (p *Program) Eval(w World) (bool, error) {
	value, err := p.eval(map[string]any{worldName: w})
	if err != nil {
		return false, p.explain(w, err)
	}
	if b, ok := value.(types.Bool); ok {
		return bool(b), nil
	}
	return false, fmt.Errorf("%w: found a %s", errNotBool, value.Type().TypeName())
}

// maxRounds limits the loop iterations of one evaluation, since nested loops over lists can take
// seconds.
const maxRounds = 50_000

// canceled makes CEL stop at its first interrupt check, which comes after maxRounds iterations of
// all loops together. CEL's cost tracking would double the evaluation time.
var canceled = func() context.Context {
	ctx, end := context.WithCancel(context.Background())
	end()
	return ctx
}()

func (p *Program) eval(vars map[string]any) (ref.Val, error) {
	if !p.loops {
		value, _, err := p.cel.Eval(vars)
		return value, err
	}
	value, _, err := p.cel.ContextEval(canceled, vars)
	if errors.Is(err, interpreter.InterruptError{}) {
		return nil, fmt.Errorf("the expression needs more than %d loop iterations", maxRounds)
	}
	return value, err
}

// explain converts an evaluation error to one that names the failing part of the expression.
func (p *Program) explain(w World, err error) error {
	failure, ok := errors.AsType[*types.Err](err)
	if !ok {
		return err
	}
	if path := p.byNode[failure.NodeID()]; path != nil {
		if absent := path.absence(w, failure); absent != nil {
			return absent
		}
	}
	return &evalError{p, failure}
}

// absence returns the missing part of the path, or nil if the failure has another cause. If the
// start of the path is known only during evaluation, it relies on CEL's error message.
func (p *path) absence(w World, failure error) *Absent {
	if p.known && !p.list {
		_, absent := p.resolve(w)
		return absent
	}
	missing, ok := strings.CutPrefix(failure.Error(), "no such key: ")
	for _, l := range p.links {
		if ok && l.field == missing && !l.number {
			return l.absent
		}
	}
	return nil
}

// An evalError is an evaluation failure that is not caused by a missing object or field. Its
// message is built lazily, so that a condition that fails after every write stays cheap.
type evalError struct {
	program *Program
	failure *types.Err
}

func (m *evalError) Unwrap() error { return m.failure }

func (m *evalError) Error() string {
	reason := m.failure.Error()
	if strings.HasPrefix(reason, "no such overload") {
		reason = "the operand types are incompatible"
	}
	return m.program.part(m.failure.NodeID()) + ": " + reason
}

// part returns the source text of a node, or else of the whole expression.
func (p *Program) part(node int64) string {
	is := func(e ast.NavigableExpr) bool { return e.ID() == node }
	if found := ast.MatchDescendants(ast.NavigateAST(p.tree), is); len(found) > 0 {
		return cmp.Or(source(found[0], p.tree), p.source)
	}
	return p.source
}

// An Error describes why an expression does not compile.
type Error struct {
	Line, Column int    // relative to the expression, starting at 1
	Message      string // what was expected and what was found
	Hint         string // the nearest valid word, or empty
}

func (e *Error) Error() string {
	s := fmt.Sprintf("%d:%d: %s", e.Line, e.Column, e.Message)
	if e.Hint != "" {
		s += fmt.Sprintf("; did you mean %q?", e.Hint)
	}
	return s
}

// An Absent error means that an evaluation read an object or field that does not exist. Unlike
// other errors from Eval, it is a normal state of a cluster.
type Absent struct {
	Path   string // the part of the expression that is absent, such as widget("default/blue").status.phase
	Object bool   // the whole object is missing, not just a field
}

func (e *Absent) Error() string {
	if e.Object {
		return e.Path + " does not exist"
	}
	return e.Path + " is not set"
}
