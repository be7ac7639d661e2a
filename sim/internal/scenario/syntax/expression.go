package syntax

import (
	"errors"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/expr"
	"go.yaml.in/yaml/v3"
)

// An Expr is a CEL expression and its position.
type Expr struct {
	Source string
	Pos    Pos
}

// Expr returns a field for a CEL expression.
func (r *Reader) Expr(name, about string, to *Expr) Field {
	return Field{
		Name: name, About: about, Type: "a CEL expression",
		Schema: func() Schema { return Schema{"type": []string{"string", "boolean"}} },
		Read:   func(n *yaml.Node) { *to = r.expr(n, name) },
	}
}

// expr reads an expression and compiles it to report errors early.
func (r *Reader) expr(n *yaml.Node, what string) Expr {
	e := Expr{Pos: r.Pos(n)}
	n = resolve(n)
	if n.Kind != yaml.ScalarNode || isNull(n) || strings.TrimSpace(n.Value) == "" {
		r.Errorf(e.Pos, "%s: expected an expression, found %s", what, Describe(n))
		return e
	}
	e.Source = n.Value
	err := r.compile(e.Source)
	if wrong, ok := errors.AsType[*expr.Error](err); ok {
		at := r.place(n, wrong.Line, wrong.Column)
		r.report(&Error{Pos: at, Message: what + ": " + wrong.Message, Hint: wrong.Hint})
	} else if err != nil {
		r.Errorf(e.Pos, "%s: %v", what, err)
	}
	return e
}

// compile compiles an expression and caches the result, because YAML aliases can repeat a long
// expression many times.
func (s *Scope) compile(source string) error {
	err, known := s.compiled[source]
	if !known {
		_, err = s.Catalog.Env.Compile(source)
		s.compiled[source] = err
	}
	return err
}
