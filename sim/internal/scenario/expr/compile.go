package expr

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/google/cel-go/cel"
	"github.com/google/cel-go/common"
	"github.com/google/cel-go/common/ast"
	"github.com/google/cel-go/common/types"

	"github.com/vmreplay/vmreplay/sim/internal/util/nearest"
)

// Compile type-checks and compiles an expression. The error is an *Error for a syntax or type
// error, an unknown name, a malformed key, or a result that is not a boolean.
func (e *Env) Compile(source string) (*Program, error) {
	checked, issues := e.cel.Compile(source)
	if err := issues.Err(); err != nil {
		return nil, e.explain(source, issues.Errors())
	}
	if t := checked.OutputType(); t.Kind() != types.BoolKind && t.Kind() != types.DynKind {
		return nil, &Error{Line: 1, Column: 1, Message: fmt.Sprintf("expected a boolean expression, found one of type %s", t)}
	}
	tree := checked.NativeRep()
	reads, err := e.reads(tree)
	if err != nil {
		return nil, err
	}
	program := &Program{source: source, tree: tree}
	program.kinds, program.named = readOf(reads)
	program.paths, program.byNode = findPaths(tree, reads)
	options := []cel.ProgramOption{cel.EvalOptions(cel.OptOptimize), cel.CustomDecorator(plan(reads))}
	program.loops = len(ast.MatchDescendants(ast.NavigateAST(tree), ast.KindMatcher(ast.ComprehensionKind))) > 0
	if program.loops {
		options = append(options, cel.InterruptCheckFrequency(maxRounds))
	}
	program.cel, err = e.cel.Program(checked, options...)
	if err != nil {
		return nil, &Error{Line: 1, Column: 1, Message: err.Error()}
	}
	program.folds = e.foldsIn(program, ast.NavigateAST(tree), reads)
	program.comparisons = sync.OnceValue(func() []comparison { return e.comparisonsIn(program) })
	return program, nil
}

// CompileValue compiles an expression that selects one value: a field of an object, or the list of
// all objects of a kind.
func (e *Env) CompileValue(source string) (*Program, error) {
	const want = `expected one field of an object, such as gadget("default/red").status.phase`
	p, err := e.Compile("(" + source + ") == null")
	if err != nil {
		return nil, fmt.Errorf("%s: %w", want, err)
	}
	if len(p.paths) != 1 || !p.paths[0].known {
		return nil, fmt.Errorf("%s, found %s", want, source)
	}
	return p, nil
}

var (
	undeclared = regexp.MustCompile(`^undeclared reference to '([^']*)'`)
	noOverload = regexp.MustCompile(`^found no matching overload for '([^']*)' applied to '([^']*)'`)
	syntax     = "Syntax error: "
)

// explain converts the CEL issue that comes first in the source to an *Error with a clearer
// message.
func (e *Env) explain(source string, issues []*common.Error) error {
	if len(issues) == 0 {
		return &Error{Line: 1, Column: 1, Message: "not an expression"}
	}
	first := slices.MinFunc(issues, func(a, b *common.Error) int {
		return cmp.Or(a.Location.Line()-b.Location.Line(), a.Location.Column()-b.Location.Column())
	})
	// Errors about size and depth limits have no location.
	err := &Error{Line: max(1, first.Location.Line()), Column: max(1, first.Location.Column()+1), Message: first.Message}
	if strings.TrimSpace(source) == "" {
		err.Message = "expected an expression, found nothing"
	} else if m := undeclared.FindStringSubmatch(first.Message); m != nil {
		err.Message, err.Hint = e.unknown(m[1])
	} else if m := noOverload.FindStringSubmatch(first.Message); m != nil {
		err.Message = e.misapplied(m[1], m[2])
	} else if rest, ok := strings.CutPrefix(first.Message, syntax); ok {
		err.Message = "syntax error: " + rest
	}
	return err
}

func (e *Env) unknown(name string) (message, hint string) {
	if r, ok := e.readers[name]; ok {
		return fmt.Sprintf("%s is a function: write %s", name, r.usage()), ""
	}
	if _, ok := e.readers[strings.ToLower(name)]; ok {
		return fmt.Sprintf("unknown name %q", name), strings.ToLower(name)
	}
	if found := Called(name, e.kinds); len(found) == 1 && found[0].Func != "" { // such as a short name of kubectl
		return fmt.Sprintf("unknown name %q", name), found[0].Func
	}
	var hidden []string // kinds without a function, because their names collide with each other or with CEL's
	for _, kind := range Fulls(Called(name, e.kinds)) {
		hidden = append(hidden, fmt.Sprintf("%s(%q)", allObjects, kind))
	}
	if len(hidden) > 0 {
		return fmt.Sprintf("unknown name %q: write %s", name, strings.Join(hidden, " or ")), ""
	}
	return fmt.Sprintf("unknown name %q", name), nearest.Word(name, e.words)
}

func (e *Env) misapplied(name, types string) string {
	if r, ok := e.readers[name]; ok {
		return fmt.Sprintf("expected %s, found %s%s", r.usage(), name, types)
	}
	return fmt.Sprintf("%s cannot be applied to %s", operator(name), types)
}

// operator strips CEL's placeholders from an operator name: _==_ becomes ==.
func operator(name string) string {
	if bare := strings.Trim(name, "_"); strings.ContainsAny(name, "_@") && bare != "" {
		return bare
	}
	return name
}

func (r reader) usage() string {
	if r.list {
		return Plural(r.kind.Func) + "()"
	}
	return fmt.Sprintf("%s(%s)", r.kind.Func, r.kind.keyForm())
}

// errNotBool is returned if a dynamically typed expression does not evaluate to a boolean.
var errNotBool = errors.New("the expression is not a boolean")
