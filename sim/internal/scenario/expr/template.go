package expr

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/google/cel-go/cel"
	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/common/types/ref"
	"github.com/google/cel-go/common/types/traits"
	"github.com/google/cel-go/ext"
)

// A template is a JSON value whose strings and keys may hold CEL expressions in ${...}. A string that is one
// expression stands for its value, of any type. $${ stands for the text ${.

// templateVariables are the names that the expressions of a template may use.
var templateVariables = []string{"state", "shared", "states", "pod", "pods", "peers", "request", "args", "now", "uptime"}

// maxTemplateCost limits the work of one expression. CEL charges a tenth of a unit for each byte that it
// concatenates, so this also limits memory.
const maxTemplateCost = 2_000_000

var templateEnv = sync.OnceValues(func() (*cel.Env, error) {
	base, err := standard()
	if err != nil {
		return nil, err
	}
	options := []cel.EnvOption{ext.TwoVarComprehensions()}
	for _, name := range templateVariables {
		options = append(options, cel.Variable(name, cel.DynType))
	}
	return base.Extend(options...)
})

// templatePrograms caches the compiled expressions of templates.
var templatePrograms sync.Map // string -> cel.Program

func compileTemplate(source string) (cel.Program, error) {
	if known, ok := templatePrograms.Load(source); ok {
		return known.(cel.Program), nil
	}
	env, err := templateEnv()
	if err != nil {
		return nil, err
	}
	tree, issues := env.Compile(source)
	if issues.Err() != nil {
		message, _, _ := strings.Cut(issues.Errors()[0].Message, " (in container")
		return nil, fmt.Errorf("expected a CEL expression over %s, found %q: %s", strings.Join(templateVariables, ", "), source, message)
	}
	program, err := env.Program(tree, cel.CostLimit(maxTemplateCost))
	if err == nil {
		templatePrograms.Store(source, program)
	}
	return program, err
}

// CheckTemplate returns the first mistake in the expressions of a template.
func CheckTemplate(template any) error {
	_, err := expand(template, func(source string) (any, error) {
		_, err := compileTemplate(source)
		return "", err
	})
	return err
}

// Expand returns a copy of a template in which each expression is replaced by its value.
func Expand(template any, variables map[string]any) (any, error) {
	values := map[string]any{}
	for name, value := range variables {
		values[name] = sortingAdapter{}.NativeToValue(value)
	}
	return expand(template, func(source string) (any, error) {
		program, err := compileTemplate(source)
		if err != nil {
			return nil, err
		}
		value, _, err := program.Eval(values)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", source, err)
		}
		return decoded(value, templateScalar), nil
	})
}

func expand(template any, eval func(source string) (any, error)) (_ any, err error) {
	switch t := template.(type) {
	case string:
		return expandText(t, eval)
	case []any:
		list := make([]any, len(t))
		for i := range t {
			if list[i], err = expand(t[i], eval); err != nil {
				return nil, err
			}
		}
		return list, nil
	case map[string]any:
		fields := make(map[string]any, len(t))
		for _, name := range slices.Sorted(maps.Keys(t)) {
			key, err := expandText(name, eval)
			if err != nil {
				return nil, err
			}
			if fields[fmt.Sprint(key)], err = expand(t[name], eval); err != nil {
				return nil, err
			}
		}
		return fields, nil
	}
	return template, nil
}

func expandText(text string, eval func(source string) (any, error)) (any, error) {
	var out strings.Builder
	for rest := text; ; {
		before, after, found := strings.Cut(rest, "${")
		if !found {
			return out.String() + rest, nil
		}
		if literal, escaped := strings.CutSuffix(before, "$"); escaped {
			out.WriteString(literal + "${")
			rest = after
			continue
		}
		end := closingBrace(after)
		if end < 0 {
			return nil, fmt.Errorf("expected a } that closes the ${ in %q, found none: write $${ for the text ${", text)
		}
		value, err := eval(after[:end])
		if err != nil || strings.TrimSpace(text) == "${"+after[:end+1] {
			return value, err
		}
		fmt.Fprint(&out, before)
		fmt.Fprint(&out, value)
		rest = after[end+1:]
	}
}

// closingBrace returns the index of the first } that is outside nested braces and string literals, or -1.
func closingBrace(source string) int {
	depth, quote := 0, byte(0)
	for i := 0; i < len(source); i++ {
		switch c := source[i]; {
		case quote != 0 && c == '\\':
			i++
		case quote != 0 && c == quote:
			quote = 0
		case quote != 0:
		case c == '"' || c == '\'':
			quote = c
		case c == '{':
			depth++
		case c == '}' && depth == 0:
			return i
		case c == '}':
			depth--
		}
	}
	return -1
}

// templateScalar converts a CEL value to a value of JSON. Timestamps and durations become strings.
func templateScalar(value ref.Val) any {
	switch value.(type) {
	case types.Bool, types.Int, types.Uint, types.Double, types.String:
		return value.Value()
	}
	return fmt.Sprint(value.ConvertToType(types.StringType).Value())
}

// A sortingAdapter presents decoded JSON to CEL so that loops visit the keys of a map in sorted order.
type sortingAdapter struct{}

// NativeToValue implements types.Adapter.
func (a sortingAdapter) NativeToValue(value any) ref.Val {
	switch v := value.(type) {
	case map[string]any:
		return keysInOrder{types.NewStringInterfaceMap(a, v), v}
	case []any:
		return types.NewDynamicList(a, v)
	}
	return types.DefaultTypeAdapter.NativeToValue(value)
}

type keysInOrder struct {
	traits.Mapper
	fields map[string]any
}

// Iterator implements traits.Iterable.
func (m keysInOrder) Iterator() traits.Iterator {
	return types.NewStringList(types.DefaultTypeAdapter, slices.Sorted(maps.Keys(m.fields))).Iterator()
}
