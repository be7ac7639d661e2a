package replies

import (
	"fmt"
	"go/ast"
	"go/token"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// A comparison is a text that code compares something with.
type comparison struct {
	text   string
	wanted bool // the code goes on if they are equal, and gives up otherwise
}

// isGoodWord reports whether a value in a reply means that the application works.
func isGoodWord(text string) bool {
	return state.IsWorkingWord(text) || strings.EqualFold(text, "true")
}

// preferred returns the text that the comparisons ask for. If they only reject texts, it returns the opposite
// of a number.
func preferred(all []comparison) (string, bool) {
	for _, accept := range []func(comparison) bool{
		func(c comparison) bool { return isGoodWord(c.text) },
		func(c comparison) bool { return c.wanted && !state.NamesProblem(c.text) },
	} {
		if i := slices.IndexFunc(all, accept); i >= 0 {
			return all[i].text, true
		}
	}
	for _, c := range all {
		if n, err := strconv.Atoi(c.text); err == nil && n == 0 {
			return "1", true
		} else if err == nil {
			return "0", true
		}
	}
	return "", false
}

// tests calls visit for each operand of the && and || in the conditions of a function, and in the values that it
// returns or assigns. good says whether the function goes on when the operand is true.
func tests(f site, visit func(test ast.Expr, good bool)) {
	var walk func(e ast.Expr, good bool)
	walk = func(e ast.Expr, good bool) {
		e = ast.Unparen(e)
		if not, ok := e.(*ast.UnaryExpr); ok && not.Op == token.NOT {
			walk(not.X, !good)
		} else if both, ok := e.(*ast.BinaryExpr); ok && (both.Op == token.LAND || both.Op == token.LOR) {
			walk(both.X, good)
			walk(both.Y, good)
		} else {
			visit(e, good)
		}
	}
	for n := range ast.Preorder(f.Body) {
		var values []ast.Expr
		switch n := n.(type) {
		case *ast.IfStmt:
			walk(n.Cond, !givesUp(n.Body.List))
		case *ast.ReturnStmt:
			values = n.Results
		case *ast.AssignStmt:
			values = n.Rhs
		case *ast.SwitchStmt:
			for _, statement := range n.Body.List {
				clause := statement.(*ast.CaseClause)
				for _, value := range clause.List {
					if n.Tag != nil {
						value = &ast.BinaryExpr{X: n.Tag, Op: token.EQL, Y: value}
					}
					walk(value, n.Tag == nil || !givesUp(clause.Body))
				}
			}
		}
		for _, value := range values {
			walk(value, true)
		}
	}
}

// givesUp reports whether a block ends by skipping an item, or by returning false or an error.
func givesUp(block []ast.Stmt) bool {
	if len(block) == 0 {
		return false
	}
	switch last := block[len(block)-1].(type) {
	case *ast.BranchStmt:
		return last.Tok == token.CONTINUE
	case *ast.ReturnStmt:
		return slices.ContainsFunc(last.Results, func(e ast.Expr) bool {
			if call, ok := e.(*ast.CallExpr); ok {
				return source.Name(call.Fun) == "Errorf" || qualifiedName(call.Fun) == "errors.New"
			}
			return source.Name(e) == "false" || strings.HasPrefix(strings.ToLower(source.Name(e)), "err")
		})
	}
	return false
}

// comparisons returns the texts with which the functions compare values, such as "ok" in reply.Status ==
// "ok". The key of the result names the compared value: a field, a variable, or a map key in brackets. keep
// selects among these names.
func comparisons(s *Proposer, sites []site, keep func(name string) bool) map[string][]comparison {
	all := map[string][]comparison{}
	for _, f := range sites {
		tests(f, func(test ast.Expr, good bool) {
			c, ok := test.(*ast.BinaryExpr)
			if !ok || c.Op != token.EQL && c.Op != token.NEQ {
				return
			}
			subject := subjectOf(f, c.X)
			if !keep(subject) { // resolving a constant may have to parse a package
				return
			}
			if text := s.text(f.file, c.Y); text != "" {
				all[subject] = append(all[subject], comparison{text, good == (c.Op == token.EQL)})
			}
		})
	}
	return all
}

func subjectOf(f site, e ast.Expr) string {
	switch e := e.(type) {
	case *ast.IndexExpr:
		return "[" + source.StringOf(e.Index) + "]"
	case *ast.CallExpr: // such as strings.TrimSpace(output)
		if len(e.Args) > 0 {
			return subjectOf(f, e.Args[0])
		}
	case *ast.Ident:
		for _, a := range slices.Backward(source.Nodes[*ast.AssignStmt](f.Body)) {
			if from, ok := a.Rhs[0].(*ast.IndexExpr); ok && a.End() <= e.Pos() && source.Name(a.Lhs[0]) == e.Name {
				return subjectOf(f, from)
			}
		}
	}
	return source.Name(e)
}

// searched returns the texts that functions search other text for, and want to find.
func searched(s *Proposer, sites []site) (all []string) {
	for _, f := range sites {
		tests(f, func(test ast.Expr, good bool) {
			call, ok := test.(*ast.CallExpr)
			if !ok || !good || len(call.Args) != 2 || !slices.Contains([]string{"Contains", "HasPrefix", "HasSuffix", "EqualFold"}, source.Name(call.Fun)) {
				return
			}
			if text := s.text(f.file, call.Args[1]); text != "" && !state.NamesProblem(text) && !slices.Contains(all, text) {
				all = append(all, text)
			}
		})
	}
	return all
}

// outputName matches the names of variables that hold a reply.
var outputName = regexp.MustCompile(`(?i)out|res|body|reply|answer`)

// textReplies proposes the outputs that the functions look for: one reply with all the texts that they
// search for, and one reply for each output variable that they compare with a text.
func (s *Proposer) textReplies(near []site) (all []Reply) {
	if len(near) == 0 {
		return nil
	}
	from := "the text that " + near[0].Name.Name + " looks for (" + s.place(near[0]) + ")"
	if lines := searched(s, near); len(lines) > 0 {
		all = append(all, Reply{Answer: strings.Join(lines, "\n") + "\n", From: from})
	}
	compared := comparisons(s, near, outputName.MatchString)
	for _, name := range slices.Sorted(maps.Keys(compared)) {
		if text, ok := preferred(compared[name]); ok {
			all = append(all, Reply{Answer: text, From: from})
		}
	}
	return all
}

// infoField matches the name of a field of Redis's INFO, with or without a value.
var infoField = regexp.MustCompile(`^([a-z][a-z0-9_]+)(?::(\S*))?$`)

// infoReplies returns outputs of Redis's INFO command with the fields that the source reads, as a master, as
// a master with replicas, and as a replica.
func (s *Proposer) infoReplies() []Reply {
	var near []site
	for _, f := range functions(containing(s.code, []string{").Result()", ").Val()", `"INFO"`})...) {
		if slices.ContainsFunc(source.Nodes[*ast.CallExpr](f.Body), asksForInfo) {
			near = append(near, f)
		}
	}
	if len(near) == 0 {
		return nil
	}
	from := "the fields that " + near[0].Name.Name + " reads (" + s.place(near[0]) + ")"
	near = s.withCallees(near)
	fields := map[string]string{}
	for _, text := range searched(s, near) {
		if m := infoField.FindStringSubmatch(text); m != nil && m[2] != "" {
			fields[m[1]] = m[2]
		} else if m != nil && fields[m[1]] == "" {
			fields[m[1]] = "0"
		}
	}
	for subject, compared := range comparisons(s, near, isInfoKey) {
		if value, ok := preferred(compared); ok {
			fields[strings.Trim(subject, "[]")] = value
		}
	}
	info := func(role string) string {
		fields["role"] = role
		var text strings.Builder
		for _, name := range slices.Sorted(maps.Keys(fields)) {
			text.WriteString(name + ":" + fields[name] + "\r\n")
		}
		return text.String()
	}
	master, replica := Reply{Answer: info("master"), From: from}, Reply{Answer: info("slave"), From: from}
	for name, value := range fields {
		fields[name] = fmt.Sprint(template(value))
	}
	fields["master_host"], fields["connected_slaves"] = "${"+firstPod+addressField+"}", "${size(peers) - 1}"
	group := Reply{Answer: info(fmt.Sprint(template(ifFirst("pod", "master", "slave")))), From: from, PerPod: true}
	return []Reply{master, group, replica}
}

func isInfoKey(subject string) bool {
	return strings.HasPrefix(subject, "[") && infoField.MatchString(strings.Trim(subject, "[]"))
}

// asksForInfo recognizes client.Info(ctx).Result() and conn.Do("INFO"), but not a logger's Info.
func asksForInfo(call *ast.CallExpr) bool {
	if method, ok := call.Fun.(*ast.SelectorExpr); ok && (method.Sel.Name == "Result" || method.Sel.Name == "Val") {
		inner, ok := method.X.(*ast.CallExpr)
		return ok && source.Name(inner.Fun) == "Info"
	}
	return source.Name(call.Fun) == "Do" && slices.ContainsFunc(call.Args, func(e ast.Expr) bool { return source.StringOf(e) == "INFO" })
}
