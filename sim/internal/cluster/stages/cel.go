package stages

import (
	"slices"
	"sync"
	"time"

	"github.com/google/cel-go/cel"
	"github.com/google/cel-go/common"
	"github.com/google/cel-go/common/ast"
	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/common/types/ref"
	"github.com/google/cel-go/ext"
)

// A compiled expression is shared by concurrent runs, so its functions cannot hold a clock or a
// random generator. Macros expand Now() and Rand() to these variables instead, which no expression
// can spell, and each evaluation supplies their values.
const nowVariable, randVariable = "@now", "@rand"

// celEnvironment declares self and the functions that KWOK adds to CEL.
var celEnvironment = sync.OnceValues(func() (*cel.Env, error) {
	variable := func(name string) cel.MacroFactory {
		return func(f cel.MacroExprFactory, _ ast.Expr, _ []ast.Expr) (ast.Expr, *common.Error) {
			return f.NewIdent(name), nil
		}
	}
	unixSecond := cel.UnaryBinding(func(t ref.Val) ref.Val {
		return types.Double(float64(t.(types.Timestamp).UnixNano()) / float64(time.Second))
	})
	timestamp := []*cel.Type{cel.TimestampType}
	return cel.NewEnv(slices.Concat(quantityFunctions(), []cel.EnvOption{
		cel.OptionalTypes(), cel.CrossTypeNumericComparisons(true), ext.Strings(),
		cel.Variable("self", cel.DynType), cel.Variable(nowVariable, cel.TimestampType), cel.Variable(randVariable, cel.DoubleType),
		cel.Macros(cel.GlobalMacro("Now", 0, variable(nowVariable)), cel.GlobalMacro("Rand", 0, variable(randVariable)),
			cel.GlobalMacro("SinceSecond", 1, expandSinceSecond), cel.ReceiverMacro("SinceSecond", 0, expandSinceSecond)),
		cel.Function("UnixSecond",
			cel.Overload("unix_second", timestamp, cel.DoubleType, unixSecond),
			cel.MemberOverload("timestamp_unix_second", timestamp, cel.DoubleType, unixSecond)),
		cel.Function("@seconds", cel.Overload("duration_seconds", []*cel.Type{cel.DurationType}, cel.DoubleType,
			cel.UnaryBinding(func(d ref.Val) ref.Val { return types.Double(d.(types.Duration).Seconds()) }))),
	})...)
})

// expandSinceSecond expands SinceSecond(object) and object.SinceSecond() to the object's age in seconds.
func expandSinceSecond(f cel.MacroExprFactory, object ast.Expr, args []ast.Expr) (ast.Expr, *common.Error) {
	if len(args) > 0 {
		object = args[0]
	}
	created := f.NewCall("timestamp", f.NewSelect(f.NewSelect(object, "metadata"), "creationTimestamp"))
	return f.NewCall("@seconds", f.NewCall("_-_", f.NewIdent(nowVariable), created)), nil
}

// compileCEL compiles a CEL expression over "self".
func compileCEL(text string) (query, error) {
	env, err := celEnvironment()
	if err != nil {
		return nil, err
	}
	checked, issues := env.Compile(text)
	if issues.Err() != nil {
		return nil, issues.Err()
	}
	program, err := env.Program(checked)
	if err != nil {
		return nil, err
	}
	return func(s *subject) []any {
		found, _, err := program.Eval(activation{s})
		if err != nil {
			return nil
		}
		return []any{found.Value()}
	}, nil
}

// An activation supplies the variables of one evaluation.
type activation struct{ *subject }

// ResolveName implements cel.Activation. Each use of Rand() gets a new number.
func (a activation) ResolveName(name string) (any, bool) {
	switch name {
	case "self":
		return a.content, true
	case nowVariable:
		return a.now, true
	case randVariable:
		return a.rand.Float64(), true
	}
	return nil, false
}

// Parent implements cel.Activation.
func (activation) Parent() cel.Activation { return nil }

// orNumber extends a converter to the numbers that CEL returns. As in KWOK, a fraction is truncated
// and a number that is used as a duration is in nanoseconds.
func orNumber(convert converter) converter {
	return func(found any, now time.Time) (int64, bool) {
		switch n := found.(type) {
		case int64:
			return n, true
		case uint64:
			return int64(n), true
		case float64:
			return int64(n), true
		}
		return convert(found, now)
	}
}
