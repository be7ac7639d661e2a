package replies

import (
	"encoding/json"
	"go/ast"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// maxTestReply limits the size of a reply from a test, which is copied into every scenario.
const maxTestReply = 16 << 10

// testReplies returns the JSON values in the repository's tests that most likely answer a request. derived
// is a value of the type that the operator decodes the reply into, and a reply must share its fields. If
// that type is unknown, a reply must be in a function that mentions the words of the request.
func (s *Proposer) testReplies(words []string, derived any) []Reply {
	type scored struct {
		Reply
		score int
	}
	var all []scored
	fields, _ := derived.(map[string]any)
	consider := func(value any, from string, beside bool) {
		object, isObject := value.(map[string]any)
		text, _ := json.Marshal(value) // the value is decoded JSON
		common := 0
		for name := range object {
			if hasField(fields, name) {
				common++
			}
		}
		fits := common > 0 && 2*common >= min(len(object), len(fields)) && (beside || common > 1 || len(object) == len(fields))
		if value == nil || len(text) > maxTestReply || isObject && object["apiVersion"] != nil || !fits && (!beside || len(fields) > 0) {
			return
		}
		if beside {
			common += 100
		}
		all = append(all, scored{Reply{Answer: value, From: "a reply in the tests (" + from + ")"}, common - 10*unhealthy(value)})
	}
	for _, f := range containing(s.tests, slices.Concat(words, slices.Sorted(maps.Keys(fields)))) {
		for _, d := range f.Decls {
			beside := mentions(d, words) > 0
			for n := range ast.Preorder(d) {
				if value := jsonIn(n); value != nil {
					consider(value, s.place(n), beside)
				}
			}
		}
	}
	for _, name := range s.fixtures {
		text, _ := os.ReadFile(name) // an unreadable file is no JSON
		consider(decode(string(text)), s.relative(name), false)
	}
	slices.SortStableFunc(all, func(a, b scored) int { return b.score - a.score })
	var best []Reply
	for _, r := range all[:min(len(all), maxFromTests)] {
		best = append(best, r.Reply)
	}
	return best
}

// hasField reports whether an object has a field, in any case, as encoding/json matches them.
func hasField(object map[string]any, name string) bool {
	return slices.ContainsFunc(slices.Collect(maps.Keys(object)), func(key string) bool { return strings.EqualFold(key, name) })
}

// unhealthy counts the values in a reply that speak of a problem.
func unhealthy(value any) (n int) {
	switch value := value.(type) {
	case string:
		if state.NamesProblem(value) {
			return 1
		}
	case []any:
		for _, item := range value {
			n += unhealthy(item)
		}
	case map[string]any:
		for name, field := range value {
			n += unhealthy(field)
			if state.NamesProblem(name) && !slices.Contains([]any{nil, false, 0.0, ""}, field) {
				n++
			}
		}
	}
	return n
}

// decode returns the JSON object or list in a text, or nil.
func decode(text string) (value any) {
	text = strings.TrimSpace(text)
	if !strings.HasPrefix(text, "{") && !strings.HasPrefix(text, "[") || json.Unmarshal([]byte(text), &value) != nil {
		return nil
	}
	return value
}

// jsonIn returns the JSON in a string literal, or that of a composite literal which is encoded, or nil.
func jsonIn(n ast.Node) any {
	if call, ok := n.(*ast.CallExpr); ok && len(call.Args) == 1 && (source.Name(call.Fun) == "Encode" || source.Name(call.Fun) == "Marshal") {
		if object, ok := literalValue(call.Args[0]).(map[string]any); ok && len(object) > 0 {
			return object
		}
	}
	return decode(source.StringOf(n))
}

// literalValue evaluates the constant parts of a literal. The fields of a struct keep their Go names, which
// encoding/json accepts unless a tag differs by more than case.
func literalValue(e ast.Expr) any {
	switch e := e.(type) {
	case *ast.UnaryExpr:
		if isAddress(e) {
			return literalValue(e.X)
		}
	case *ast.Ident:
		return map[string]any{"true": true, "false": false}[e.Name]
	case *ast.BasicLit:
		if number, err := strconv.ParseFloat(e.Value, 64); err == nil {
			return number
		}
		return source.StringOf(e)
	case *ast.CompositeLit:
		object, list := map[string]any{}, []any{}
		for _, item := range e.Elts {
			if pair, ok := item.(*ast.KeyValueExpr); !ok {
				list = append(list, literalValue(item))
			} else if value := literalValue(pair.Value); value != nil {
				object[source.StringOf(pair.Key)+source.Name(pair.Key)] = value
			}
		}
		if _, isList := e.Type.(*ast.ArrayType); isList || len(list) > 0 {
			return list
		}
		return object
	}
	return nil
}
