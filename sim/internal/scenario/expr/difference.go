package expr

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/google/cel-go/cel"
	"github.com/google/cel-go/common/ast"
	"github.com/google/cel-go/common/operators"
	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/common/types/ref"
	"github.com/google/cel-go/common/types/traits"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/secretdata"
)

// maxParts limits the differences that are listed for one comparison.
const maxParts = 5

// Differences describes where the two sides of each == and != differ in w, if they are too long to compare by eye. It omits a
// comparison that uses the variable of a loop.
func (p *Program) Differences(w World) (lines []string) {
	for _, c := range p.comparisons() {
		left, right := c.left.valueIn(w), c.right.valueIn(w)
		if !jsonobj.PartsHelp(left, right) {
			continue
		}
		parts := jsonobj.DifferingParts(left, right)
		if len(parts) > 0 {
			lines = append(lines, "the sides of "+shorten(strings.Join(strings.Fields(p.part(c.node)), " "))+" differ:")
		}
		for _, d := range parts[:min(len(parts), maxParts)] {
			if c.readsSecret {
				d.Left = secretdata.Hidden
				d.Right = secretdata.Hidden
			}
			lines = append(lines, fmt.Sprintf("  %s: %s on the left, %s on the right", cmp.Or(strings.TrimLeft(d.Path, "., "), "the text"), d.Left, d.Right))
		}
		if len(parts) > maxParts {
			lines = append(lines, fmt.Sprintf("  and in %d more", len(parts)-maxParts))
		}
	}
	return lines
}

// A comparison is an == or != of an expression, with a program for each side.
type comparison struct {
	node        int64
	left, right *Program
	readsSecret bool
}

func (e *Env) comparisonsIn(p *Program) (all []comparison) {
	for _, node := range ast.MatchDescendants(ast.NavigateAST(p.tree), ast.KindMatcher(ast.CallKind)) {
		call := node.AsCall()
		if call.FunctionName() != operators.Equals && call.FunctionName() != operators.NotEquals {
			continue
		}
		if left, right := e.planPart(p, call.Args()[0]), e.planPart(p, call.Args()[1]); left != nil && right != nil {
			all = append(all, comparison{node.ID(), left, right, p.readsSecret(node)})
		}
	}
	return all
}

// readsSecret reports whether a part of the expression reads a Secret.
func (p *Program) readsSecret(node ast.NavigableExpr) bool {
	return len(ast.MatchDescendants(node, func(e ast.NavigableExpr) bool {
		path := p.byNode[e.ID()]
		return path != nil && path.kind.Kind == secretdata.Kind
	})) > 0
}

// planPart returns a program for a part of an expression, or nil if that fails.
func (e *Env) planPart(p *Program, node ast.Expr) *Program {
	tree := ast.NewCheckedAST(ast.NewAST(node, p.tree.SourceInfo()), p.tree.TypeMap(), p.tree.ReferenceMap())
	reads, err := e.reads(tree)
	if err != nil {
		return nil
	}
	part := Program{loops: p.loops}
	if part.cel, err = e.cel.PlanProgram(tree, cel.CustomDecorator(plan(reads)), cel.InterruptCheckFrequency(maxRounds)); err != nil {
		return nil
	}
	return &part
}

// valueIn evaluates the program to decoded JSON. It returns nil if that fails.
func (p *Program) valueIn(w World) any {
	value, err := p.eval(map[string]any{worldName: w})
	if err != nil {
		return nil
	}
	return decoded(value, ref.Val.Value)
}

// decoded converts a CEL value to decoded JSON. scalar converts what is no map, no list and not null.
func decoded(value ref.Val, scalar func(ref.Val) any) any {
	switch v := value.(type) {
	case types.Null:
		return nil
	case traits.Mapper:
		fields := map[string]any{}
		for keys := v.Iterator(); keys.HasNext() == types.True; {
			key := keys.Next()
			fields[fmt.Sprint(key.Value())] = decoded(v.Get(key), scalar)
		}
		return fields
	case traits.Lister:
		list := []any{}
		for items := v.Iterator(); items.HasNext() == types.True; {
			list = append(list, decoded(items.Next(), scalar))
		}
		return list
	}
	return scalar(value)
}
