package expr

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/secretdata"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
)

// A Value is the current value of one part of an expression that reads objects.
type Value struct {
	Source string // the source text, such as widget("default/blue").status.phase
	Text   string // JSON, or "absent"; for a list of objects, their names; for many conditions, a summary
}

func (v Value) String() string { return v.Source + " = " + v.Text }

// maxText limits Value.Text, in characters, to keep messages readable.
const maxText = 100

// Values returns the value in w of each path that starts at a constant key or at a list of objects.
// Each appears once, in source order.
func (p *Program) Values(w World) []Value {
	var values []Value
	seen := map[string]bool{}
	for _, path := range p.paths {
		if !path.known {
			continue
		}
		v := path.value(w)
		if !seen[v.Source] {
			seen[v.Source] = true
			values = append(values, v)
		}
	}
	return values
}

func (p *path) value(w World) Value {
	value, absent := p.resolve(w)
	switch {
	case absent != nil:
		return Value{absent.Path, "absent"}
	case p.list:
		return Value{p.root, names(value.([]map[string]any))}
	case len(p.links) == 0:
		return Value{p.root, "present"}
	}
	field := strings.TrimPrefix(strings.TrimPrefix(p.text(len(p.links)), p.root), ".")
	return Value{p.text(len(p.links)), encode(secretdata.Field(engine.Ref{Kind: p.kind.Kind}, field, value))}
}

func names(objects []map[string]any) string {
	keys := make([]string, len(objects))
	for i, o := range objects {
		content := unstructured.Unstructured{Object: o}
		keys[i] = strings.TrimPrefix(content.GetNamespace()+"/"+content.GetName(), "/")
	}
	return shorten("[" + strings.Join(keys, " ") + "]")
}

// encode formats a value as JSON. A long list of conditions is summarized instead, because its JSON would be cut before the first type.
func encode(value any) string {
	text, conditions := jsonobj.Format(value), state.Conditions(value)
	if len(text) <= maxText || len(conditions) == 0 {
		return shorten(text)
	}
	var items []string
	for _, name := range slices.Sorted(maps.Keys(conditions)) {
		item := fmt.Sprint(name, "=", conditions[name]["status"])
		if reason, _ := conditions[name]["reason"].(string); reason != "" {
			item += " (" + reason + ")"
		}
		items = append(items, item)
	}
	return "[" + strings.Join(items, ", ") + "]"
}

func shorten(s string) string {
	if letters := []rune(s); len(letters) > maxText {
		return string(letters[:maxText-3]) + "..."
	}
	return s
}
