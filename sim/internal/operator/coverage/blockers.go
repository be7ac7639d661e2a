package coverage

import (
	"bytes"
	"cmp"
	"go/ast"
	"go/token"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

const (
	// maxBlockers is how many blockers a Measurement lists.
	maxBlockers = 5
	// minWeight is the number of statements that a blocker guards at least.
	minWeight = 3
)

// A guard is a statement or clause that had one outcome in every run.
type guard struct {
	at      ast.Node
	outcome BranchOutcome
	// in is the block that ends with the guard.
	in *node
}

// blockers returns the guards that keep the most reconcile statements from running. A statement counts for
// a guard only if no other guard leads to that statement.
func (p *Codebase) blockers(ran BlockSet, misses []Miss) []Blocker {
	var guards []guard
	behind := map[guard][]*node{}
	for _, n := range p.nodes {
		if ran[n.id] || n.parent == nil || !ran[n.parent.id] {
			continue
		}
		if g, ok := guardOf(n, ran); ok {
			if behind[g] == nil {
				guards = append(guards, g)
			}
			behind[g] = append(behind[g], n)
		}
	}
	weights := weigh(guards, behind, ran)
	guards = slices.DeleteFunc(guards, func(g guard) bool { return weights[g] < minWeight })
	slices.SortStableFunc(guards, func(a, b guard) int { return cmp.Compare(weights[b], weights[a]) })
	all := []Blocker{}
	for _, g := range guards[:min(len(guards), maxBlockers)] {
		at := p.position(g.at.Pos())
		all = append(all, Blocker{Position: at, Source: lineOf(g.in.file.Text, at.Line), Outcome: g.outcome, Statements: weights[g], Needs: p.needs(g, misses)})
	}
	return all
}

// guardOf returns what kept n from running, although its parent ran. ok is false for the handler of an error
// that never occurred, and for a function literal that was never called.
func guardOf(n *node, ran BlockSet) (g guard, ok bool) {
	switch owner := n.Owner.(type) {
	case nil:
		return exitBefore(n, ran), true
	case *ast.IfStmt:
		if n.Else {
			return guard{owner, AlwaysTrue, n.parent}, !comparesError(owner.Cond, token.EQL)
		}
		return guard{owner, NeverTrue, n.parent}, !comparesError(owner.Cond, token.NEQ)
	case *ast.CaseClause:
		return guard{owner, NeverTrue, n.parent}, len(owner.List) != 1 || !comparesError(owner.List[0], token.NEQ)
	case *ast.CommClause:
		return guard{owner, NeverTrue, n.parent}, true
	case *ast.ForStmt, *ast.RangeStmt:
		return guard{owner, NeverIterated, n.parent}, true
	}
	return guard{}, false
}

// comparesError reports whether a condition compares an error with nil by op, or requires such a comparison to
// hold. Errors from dependencies have no known type, so the name decides.
func comparesError(condition ast.Expr, op token.Token) bool {
	binary, is := ast.Unparen(condition).(*ast.BinaryExpr)
	if !is {
		return false
	}
	if binary.Op == token.LAND && op == token.NEQ {
		return comparesError(binary.X, op) || comparesError(binary.Y, op)
	}
	if call, is := binary.X.(*ast.CallExpr); is && source.TypeName(call.Fun) == "IgnoreNotFound" {
		return binary.Op == op
	}
	return binary.Op == op && source.TypeName(binary.Y) == "nil" && isErrorName(source.TypeName(binary.X))
}

func isErrorName(name string) bool {
	name = strings.ToLower(name)
	return name == "e" || strings.HasPrefix(name, "err") || strings.HasSuffix(name, "err") || strings.HasSuffix(name, "error")
}

// exitBefore returns the condition that made every run leave the statement before n early. If there is none,
// it returns that statement.
func exitBefore(n *node, ran BlockSet) guard {
	stuck := guard{n.parent.last(), NeverCompleted, n.parent}
	exit := lastExit(n.parent, ran)
	if exit == nil {
		return stuck
	}
	for exit.Owner == nil {
		exit = exit.parent
	}
	switch exit.Owner.(type) {
	case *ast.IfStmt, *ast.CaseClause, *ast.CommClause:
	default:
		return stuck
	}
	g := guard{exit.Owner, AlwaysTrue, exit.parent}
	if exit.Else {
		g.outcome = NeverTrue
	}
	for around := exit; around != n.parent; around = around.parent {
		switch around.Owner.(type) {
		case *ast.ForStmt, *ast.RangeStmt:
			g.outcome = EndedLoop
		}
	}
	return g
}

// lastExit returns the last block below n that ran and ends with a jump, or nil.
func lastExit(n *node, ran BlockSet) *node {
	for _, child := range slices.Backward(n.children) {
		if _, isFunction := child.Owner.(*ast.FuncLit); isFunction || !ran[child.id] {
			continue
		}
		switch last := child.last().(type) {
		case *ast.ReturnStmt:
			return child
		case *ast.BranchStmt:
			if last.Tok != token.FALLTHROUGH && (last.Label != nil || !inNestedTarget(child, last.Tok, ran)) {
				return child
			}
		case *ast.ExprStmt:
			if source.IsPanic(last) {
				return child
			}
		}
		if found := lastExit(child, ran); found != nil {
			return found
		}
	}
	return nil
}

// inNestedTarget reports whether a break or continue at the end of n belongs to a loop or switch that was never
// passed. Such a jump does not explain why.
func inNestedTarget(n *node, jump token.Token, ran BlockSet) bool {
	for ; n.parent != nil; n = n.parent {
		switch n.Owner.(type) {
		case *ast.CaseClause, *ast.CommClause:
			if jump == token.CONTINUE {
				continue
			}
		case *ast.ForStmt, *ast.RangeStmt:
		default:
			continue
		}
		return slices.ContainsFunc(n.parent.children, func(next *node) bool { return next.Owner == nil && !ran[next.id] })
	}
	return false
}

// weigh returns for each guard the reconcile statements that did not run, and that no other guard leads to.
func weigh(guards []guard, behind map[guard][]*node, ran BlockSet) map[guard]int {
	shared := guard{}
	owners := map[*node]guard{}
	var claim func(n *node, g guard)
	claim = func(n *node, g guard) {
		owner, claimed := owners[n]
		if ran[n.id] || claimed && (owner == g || owner == shared) {
			return
		}
		if claimed {
			g = shared
		}
		owners[n] = g
		for _, next := range slices.Concat(n.children, n.builds) {
			claim(next, g)
		}
		for _, next := range n.calls {
			if n.reachable || !next.reachable { // a webhook that calls a reconciler's helper does not guard it
				claim(next, g)
			}
		}
	}
	for _, g := range guards {
		for _, n := range behind[g] {
			claim(n, g)
		}
	}
	weights := map[guard]int{}
	for n, g := range owners {
		if n.reachable {
			weights[g] += len(n.Statements)
		}
	}
	return weights
}

// maxSource is how many bytes of a line a Blocker quotes.
const maxSource = 160

func lineOf(text []byte, number int) string {
	line := strings.TrimSpace(string(bytes.SplitN(text, []byte("\n"), number+1)[number-1]))
	if len(line) > maxSource {
		line = strings.ToValidUTF8(line[:maxSource], "") + "…"
	}
	return line
}
