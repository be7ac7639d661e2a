package expr

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/google/cel-go/common/ast"
	"github.com/google/cel-go/common/overloads"
	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/common/types/ref"
	"github.com/google/cel-go/common/types/traits"
	"github.com/google/cel-go/interpreter"

	"github.com/vmreplay/vmreplay/sim/internal/util/nearest"
)

// A reader describes what a function call reads: one object of a kind, or the list of all.
type reader struct {
	kind Kind
	list bool
	key  string // the object's key, or empty if it is computed
}

// The functions that read objects of any kind: object("widgets.toys.example",
// "default/red") and objects("widgets.toys.example").
const (
	anyObject  = "object"
	allObjects = "objects"
)

// reads returns the calls that read objects, by node ID. It fails on an invalid kind or key.
func (e *Env) reads(tree *ast.AST) (map[int64]reader, error) {
	reads := map[int64]reader{}
	for _, node := range ast.MatchDescendants(ast.NavigateAST(tree), ast.KindMatcher(ast.CallKind)) {
		name, args := node.AsCall().FunctionName(), node.AsCall().Args()
		r, ok := e.readers[name]
		var wrong *Error
		if name == anyObject || name == allObjects {
			r.list, ok = name == allObjects, true
			r.kind, wrong = e.kindOf(args[0])
		}
		if !ok {
			continue
		}
		if wrong == nil && !r.list {
			args = args[len(args)-1:]
			r.key, _ = constant(args[0])
			wrong = r.kind.checkKey(args[0])
		}
		if wrong != nil {
			at := tree.SourceInfo().GetStartLocation(args[0].ID())
			wrong.Line, wrong.Column = at.Line(), at.Column()+1
			return nil, wrong
		}
		reads[node.ID()] = r
	}
	return reads, nil
}

// readOf returns the sorted kinds that are read. For each kind that is read only by constant keys,
// it also returns those keys.
func readOf(reads map[int64]reader) (kinds []string, named map[string][]string) {
	named = map[string][]string{}
	for _, r := range reads {
		named[r.kind.Name] = append(named[r.kind.Name], r.key)
	}
	kinds = slices.Sorted(maps.Keys(named))
	maps.DeleteFunc(named, func(_ string, keys []string) bool { return slices.Contains(keys, "") })
	return kinds, named
}

// kindOf resolves the kind argument of object or objects.
func (e *Env) kindOf(named ast.Expr) (Kind, *Error) {
	name, isText := constant(named)
	switch found := Called(name, e.kinds); {
	case !isText:
		return Kind{}, &Error{Message: `the kind must be a string literal, such as "deployments.apps"`}
	case len(found) == 0:
		return Kind{}, &Error{Message: fmt.Sprintf("unknown kind %q", name), Hint: nearest.Word(name, Fulls(e.kinds))}
	case len(found) > 1:
		return Kind{}, &Error{Message: fmt.Sprintf("%q is the name of several kinds: expected one of %s", name, strings.Join(Fulls(found), ", "))}
	default:
		return found[0], nil
	}
}

// checkKey returns an error for a constant key that has the wrong form for the kind.
func (k Kind) checkKey(e ast.Expr) *Error {
	key, known := constant(e)
	namespace, name, slash := strings.Cut(key, "/")
	right := !slash && key != ""
	if k.Namespaced {
		right = namespace != "" && name != "" && !strings.Contains(name, "/")
	}
	if right || !known {
		return nil
	}
	return &Error{Message: fmt.Sprintf("the key of a %s is %s; found %q", k.Name, k.keyForm(), key)}
}

func (k Kind) keyForm() string {
	if k.Namespaced {
		return `"namespace/name"`
	}
	return `"name"`
}

func constant(e ast.Expr) (text string, ok bool) {
	if e.Kind() == ast.LiteralKind {
		text, ok = e.AsLiteral().Value().(string)
	}
	return text, ok
}

// worldName is the variable that holds the World during an evaluation. It is not a valid
// identifier, so expressions cannot refer to it.
const worldName = "@world"

// A planned is the evaluation node that replaces a call such as pod("a/b") with a read of the
// World.
type planned struct {
	interpreter.Interpretable // the original function call
	reader
	key interpreter.Interpretable // evaluates the object's key; nil if the call lists all objects
}

// plan returns a decorator that replaces the calls in reads with reads of the World.
func plan(reads map[int64]reader) interpreter.InterpretableDecorator {
	return func(step interpreter.Interpretable) (interpreter.Interpretable, error) {
		call, isCall := step.(interpreter.InterpretableCall)
		if isCall && call.Function() == overloads.Size {
			if all, isRead := reads[call.Args()[0].ID()]; isRead && all.list {
				return &counted{Interpretable: call, kind: all.kind.Name}, nil
			}
			return &summed{call}, nil
		}
		r, reads := reads[step.ID()]
		if !isCall || !reads {
			return step, nil
		}
		p := &planned{Interpretable: call, reader: r}
		if args := call.Args(); !r.list {
			p.key = args[len(args)-1]
		}
		return p, nil
	}
}

func (p *planned) Eval(vars interpreter.Activation) ref.Val {
	known, _ := vars.ResolveName(worldName)
	world := known.(World)
	if tracked := foldOver(world, p.ID()); tracked != nil {
		return types.NewDynamicList(content{}, tracked.representatives())
	}
	if p.list {
		return types.NewDynamicList(content{}, world.Objects(p.kind.Name))
	}
	switch key := p.key.Eval(vars).(type) {
	case types.String:
		if o := world.Object(p.kind.Name, string(key)); o != nil {
			return content{}.NativeToValue(o)
		}
		return types.NullValue
	case *types.Err:
		return key
	default:
		return types.NewErrWithNodeID(p.ID(), "the key is a %s, not a string", key.Type().TypeName())
	}
}

// A counted is the evaluation node that replaces a call such as pods().size(), so that no list is built.
type counted struct {
	interpreter.Interpretable // the original call of size
	kind                      string
}

func (c *counted) Eval(vars interpreter.Activation) ref.Val {
	known, _ := vars.ResolveName(worldName)
	return types.Int(known.(World).Count(c.kind))
}

// content adapts decoded JSON to CEL lazily and without copying. CEL's own adapter iterates over
// maps in Go's random order, which would make an expression such as port("x").options.map(k, k)[0]
// nondeterministic.
type content struct{}

func (c content) NativeToValue(value any) ref.Val {
	switch v := value.(type) {
	case map[string]any:
		return sortedMap{types.NewStringInterfaceMap(c, v), v}
	case []any:
		return types.NewDynamicList(c, v)
	}
	return types.DefaultTypeAdapter.NativeToValue(value)
}

// sortedMap is a map that iterates in key order.
type sortedMap struct {
	traits.Mapper
	native map[string]any
}

func (m sortedMap) Iterator() traits.Iterator {
	keys := slices.Sorted(maps.Keys(m.native))
	return types.NewStringList(content{}, keys).Iterator()
}
