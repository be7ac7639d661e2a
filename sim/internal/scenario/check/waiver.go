package check

import (
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
	"github.com/vmreplay/vmreplay/sim/internal/util/wildcard"
)

// A Waiver excludes objects or fields from the comparison of states. In Kind and Field, "*" stands
// for any text, and an empty one matches everything.
type Waiver struct {
	Kind string `json:"kind,omitempty"`
	// Field is a path such as spec.template.spec.containers[web].image. It covers the fields below
	// it.
	Field  string `json:"field,omitempty"`
	Reason string `json:"reason"`
}

// Covers reports whether the waiver applies to a field of an object of the given kind, which may be
// qualified by its group. The empty field stands for the object's existence.
func (w Waiver) Covers(kind, field string) bool {
	short, _, _ := strings.Cut(kind, ".")
	if w.Kind != "" && !wildcard.Match(strings.ToLower(w.Kind), strings.ToLower(kind)) && !wildcard.Match(strings.ToLower(w.Kind), strings.ToLower(short)) {
		return false
	}
	return w.Field == "" || wildcard.Match(w.Field, field) || wildcard.Match(w.Field+".*", field) || wildcard.Match(w.Field+"[*", field)
}

// Waivers declares the field ignore, which is a list of waivers.
func Waivers(r *syntax.Reader, to *[]Waiver) syntax.Field {
	return syntax.List(r, "ignore", "objects and fields that depend on the history on purpose, and are not compared", to, func(w *Waiver) syntax.Mapping {
		var reported bool // kind or field has an error already
		return syntax.Mapping{What: "the entry of ignore", Fields: syntax.Fields{
			r.Text("kind", "the kind of the objects, such as Secret; * stands for any text; by default, all kinds", &w.Kind).Then(func(*yaml.Node) { reported = w.Kind == "" }),
			r.Name("field", "the path of a field as the check prints it, such as spec.containers[*].image; by default, the whole object", &w.Field, func(n syntax.Name) {
				if strings.ContainsAny(n.Text[:min(1, len(n.Text))], ".$/{") || strings.HasSuffix(n.Text, ".") || strings.Count(n.Text, "[") != strings.Count(n.Text, "]") {
					r.Errorf(n.Pos, "field: expected a path such as data.password or spec.containers[*].image, found %q", n.Text)
				}
			}),
			r.Text("reason", "why the difference is intended", &w.Reason).Then(func(n *yaml.Node) {
				if w.Reason != "" && strings.TrimSpace(w.Reason) == "" {
					r.Errorf(r.Pos(n), "reason: expected why the difference is intended, found only spaces")
				}
			}).Needed(),
		}, Rules: []syntax.Rule{syntax.Also(func(f *syntax.Found) {
			if strings.Trim(w.Kind+w.Field, "*") == "" && !reported && !f.Meant([]string{"kind", "field"}) {
				r.Errorf(f.Pos, "the entry of ignore would ignore everything: expected a kind, a field or both")
			}
		})}}
	})
}
