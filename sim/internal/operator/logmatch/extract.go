package logmatch

import (
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// An extractor finds the texts in the syntax trees of a program.
type extractor struct {
	index     *Index
	constants map[string]ast.Expr // by "package.name"
	wrappers  map[string]wrapper  // by the name of the function
	enumSets  int

	pkg    string
	locals map[string][]ast.Expr // the values assigned to each variable of the current function
}

// A wrapper is a function that logs one of its parameters or makes an error of it.
type wrapper struct {
	parameter int
	use       textUse
}

// A textUse says how a call uses its arguments.
type textUse struct {
	first          int  // the last argument that may be the text
	format, joined bool // the text is a format string, or the concatenation of all arguments
	error, verbose bool
}

const maxAlternatives = 8

var (
	loggingName = regexp.MustCompile(`^(Info|Error|Warn|Warning|Debug|Trace|Fatal|Panic|Exit|Print|Msg|Log)(f|ln|w|S)?(Depth|Context|Ctx|Attrs)?(f)?$`)
	errorName   = regexp.MustCompile(`^(New|Errorf|Newf|Wrapf?|WithMessagef?|Annotatef?|NewBadRequest)$`)
	formatVerb  = regexp.MustCompile(`%[-+# 0-9.*\[\]]*[a-zA-Z%]`)
)

// declare records a file's constants, variables and functions.
func (e *extractor) declare(f sourceFile) {
	for _, decl := range f.Decls {
		switch d := decl.(type) {
		case *ast.FuncDecl:
			fn := function{siteOf(d, source.FunctionName(d)), f.importPath, source.Line(d.End())}
			if e.pkg == "main" {
				fn.importPath = "main"
			}
			e.index.functions[fn.site.Function] = append(e.index.functions[fn.site.Function], fn)
		case *ast.GenDecl:
			typed := map[string][]ast.Expr{}
			for _, defined := range source.Definitions(d) {
				e.constants[e.pkg+"."+defined.Name] = defined.Value
				if defined.Type != nil && defined.IsConstant {
					name := types.ExprString(defined.Type)
					typed[name] = append(typed[name], defined.Value)
				}
			}
			for _, values := range typed {
				e.addEnum(values)
			}
		}
	}
}

// addEnum records string literals as alternatives to each other, such as the phases of an object.
func (e *extractor) addEnum(values []ast.Expr) {
	e.enumSets++
	for _, value := range values {
		if s, ok := source.StringLiteral(value); ok && isPlain(s) {
			s = strings.ToLower(s)
			e.index.enums[s] = append(e.index.enums[s], e.enumSets)
		}
	}
}

func siteOf(n ast.Node, function string) Site {
	return Site{File: source.PathOf(n.Pos()), Line: source.Line(n.Pos()), Function: function}
}

// calleeOf returns the name of the called function, and the expression before it.
func calleeOf(call *ast.CallExpr) (receiver ast.Expr, name string) {
	switch f := call.Fun.(type) {
	case *ast.Ident:
		return nil, f.Name
	case *ast.SelectorExpr:
		return f.X, f.Sel.Name
	}
	return nil, ""
}

// useOf reports whether a call logs a text or makes an error, judging by its name.
func useOf(call *ast.CallExpr) (use textUse, ok bool) {
	receiver, name := calleeOf(call)
	if len(call.Args) == 0 {
		return use, false
	}
	if receiver == nil {
		return textUse{error: true}, name == "panic"
	}
	m := loggingName.FindStringSubmatch(name)
	if m == nil && !errorName.MatchString(name) {
		return use, false
	}
	chain := types.ExprString(receiver)
	use.format = strings.HasSuffix(name, "f")
	if strings.HasSuffix(strings.ToLower(chain), "errors") || chain == "errs" || (chain == "fmt" || chain == "status" || chain == "http") && strings.HasPrefix(name, "Error") {
		use.error, use.first = true, 1
		return use, true
	}
	if m == nil {
		return use, false
	}
	if m[1] == "Log" {
		use.first = 2
	} else if m[1] == "Error" && !use.format || m[3] != "" {
		use.first = 1
	}
	root, _, _ := strings.Cut(chain, ".")
	use.joined = m[2] == "ln" || m[2] == "" && m[3] == "" && (m[1] == "Print" || root == "klog" || root == "glog" || root == "logrus") && !strings.Contains(chain, "Context(")
	use.verbose = m[1] == "Debug" || m[1] == "Trace" || strings.Contains(chain, ".Debug()") || strings.Contains(chain, ".V(") && !strings.Contains(chain, ".V(0)")
	return use, true
}

// findWrappers records the functions that pass a string parameter on as a text.
func (e *extractor) findWrappers(f sourceFile) {
	for _, d := range f.Functions() {
		parameters, n := map[string]int{}, 0
		for _, field := range d.Type.Params.List {
			for _, name := range field.Names {
				if t, ok := field.Type.(*ast.Ident); ok && t.Name == "string" {
					parameters[name.Name] = n
				}
				n++
			}
		}
		ast.Inspect(d.Body, func(node ast.Node) bool {
			if call, ok := node.(*ast.CallExpr); ok {
				use, isText := useOf(call)
				for i := 0; isText && i <= use.first && i < len(call.Args); i++ {
					if _, isLiteral := source.StringLiteral(call.Args[i]); isLiteral {
						break
					}
					if at, ok := parameters[types.ExprString(call.Args[i])]; ok {
						e.wrappers[d.Name.Name] = wrapper{at, textUse{format: use.format, error: use.error, verbose: use.verbose}}
					}
				}
			}
			return len(parameters) > 0
		})
	}
}

// extract indexes the texts of a file.
func (e *extractor) extract(f sourceFile) {
	for _, decl := range f.Decls {
		name := ""
		if d, ok := decl.(*ast.FuncDecl); ok {
			name = source.FunctionName(d)
		}
		e.locals = map[string][]ast.Expr{}
		ast.Inspect(decl, func(node ast.Node) bool {
			switch n := node.(type) {
			case *ast.AssignStmt:
				e.assign(n)
			case *ast.ValueSpec:
				for i := 0; i < len(n.Names) && len(n.Names) == len(n.Values); i++ {
					e.locals[n.Names[i].Name] = []ast.Expr{n.Values[i]}
				}
			case *ast.SwitchStmt:
				var values []ast.Expr
				for _, statement := range n.Body.List {
					if clause, ok := statement.(*ast.CaseClause); ok {
						values = append(values, clause.List...)
					}
				}
				e.addEnum(values)
			case *ast.ReturnStmt:
				if strings.HasSuffix(name, ".Error") && len(n.Results) == 1 {
					e.add(n, name, e.evaluate(n.Results[0], 0), textUse{error: true})
				}
			case *ast.CallExpr:
				e.extractCall(n, name)
			}
			return true
		})
	}
}

func (e *extractor) assign(n *ast.AssignStmt) {
	for i, left := range n.Lhs {
		id, ok := left.(*ast.Ident)
		switch {
		case !ok:
		case len(n.Lhs) != len(n.Rhs):
			e.locals[id.Name] = []ast.Expr{nil}
		case n.Tok == token.DEFINE:
			e.locals[id.Name] = []ast.Expr{n.Rhs[i]}
		case n.Tok == token.ADD_ASSIGN:
			for j, old := range e.locals[id.Name] {
				e.locals[id.Name][j] = &ast.BinaryExpr{X: old, Op: token.ADD}
			}
		case len(e.locals[id.Name]) < maxAlternatives:
			e.locals[id.Name] = append(e.locals[id.Name], n.Rhs[i])
		}
	}
}

func (e *extractor) extractCall(call *ast.CallExpr, function string) {
	use, ok := useOf(call)
	args := call.Args
	if !ok {
		_, name := calleeOf(call)
		w, isWrapper := e.wrappers[name]
		if !isWrapper || w.parameter >= len(args) {
			return
		}
		use, args = w.use, args[w.parameter:]
	}
	if use.joined {
		e.add(call, function, e.join(args, " ", 0), use)
		return
	}
	for i := 0; i <= use.first && i < len(args); i++ {
		texts := e.evaluate(args[i], 0)
		if !slices.ContainsFunc(texts, func(s string) bool { return s != valueHole }) {
			continue
		}
		for j, text := range texts {
			if use.format {
				texts[j] = e.format(text, args[i+1:], 0)
			} else if i+1 < len(args) && strings.HasSuffix(text, " ") {
				texts[j] += anyHole // a logger that concatenates its arguments
			}
		}
		e.add(call, function, texts, use)
		return
	}
}

var showHoles = strings.NewReplacer(valueHole, "%v", anyHole, "%v")

func (e *extractor) add(n ast.Node, function string, texts []string, use textUse) {
	for _, text := range texts {
		site := siteOf(n, function)
		site.Text = strings.TrimSpace(showHoles.Replace(text))
		site.Error = use.error
		site.Verbose = use.verbose
		e.index.add(text, site)
	}
}

// evaluate returns the strings that an expression can have, with holes for what is not constant.
func (e *extractor) evaluate(expr ast.Expr, depth int) (texts []string) {
	if depth > 24 {
		return []string{valueHole}
	}
	switch n := expr.(type) {
	case *ast.BasicLit:
		if s, ok := source.StringLiteral(n); ok {
			return []string{s}
		}
	case *ast.ParenExpr:
		return e.evaluate(n.X, depth+1)
	case *ast.BinaryExpr:
		if n.Op == token.ADD {
			return e.join([]ast.Expr{n.X, n.Y}, "", depth+1)
		}
	case *ast.Ident:
		values, ok := e.locals[n.Name]
		if !ok {
			return e.evaluate(e.constants[e.pkg+"."+n.Name], depth+8)
		}
		for _, value := range values {
			texts = append(texts, e.evaluate(value, depth+8)...)
		}
	case *ast.SelectorExpr:
		if pkg, ok := n.X.(*ast.Ident); ok {
			return e.evaluate(e.constants[pkg.Name+"."+n.Sel.Name], depth+8)
		}
	case *ast.CallExpr:
		switch _, name := calleeOf(n); {
		case name == "Sprintf" && len(n.Args) > 0:
			for _, format := range e.evaluate(n.Args[0], depth+1) {
				texts = append(texts, e.format(format, n.Args[1:], depth+1))
			}
		case name == "Sprint" || name == "Sprintln":
			return e.join(n.Args, " ", depth+1)
		}
	}
	if len(texts) == 0 {
		return []string{valueHole}
	}
	return texts[:min(len(texts), maxAlternatives)]
}

func (e *extractor) join(parts []ast.Expr, separator string, depth int) []string {
	texts := []string{""}
	for i, part := range parts {
		var longer []string
		for _, value := range e.evaluate(part, depth) {
			if _, isLiteral := source.StringLiteral(part); !isLiteral && len(parts) > 1 && !strings.Contains(value, " ") {
				value = valueHole // a name, or the initial value of a variable
			}
			for _, text := range texts {
				if i > 0 {
					text += separator
				}
				longer = append(longer, text+value)
			}
		}
		texts = longer[:min(len(longer), maxAlternatives)]
	}
	return texts
}

// format replaces the verbs of a format string with holes, or with their argument if that is a constant phrase.
func (e *extractor) format(format string, args []ast.Expr, depth int) string {
	next := 0
	return formatVerb.ReplaceAllStringFunc(format, func(verb string) string {
		if verb == "%%" {
			return "%"
		}
		next++
		if next <= len(args) && (verb == "%s" || verb == "%v") && !strings.Contains(format, "%[") {
			if values := e.evaluate(args[next-1], depth+8); len(values) == 1 && strings.Contains(values[0], " ") {
				return values[0]
			}
		}
		if strings.HasSuffix(verb, "v") || strings.HasSuffix(verb, "w") {
			return anyHole
		}
		return valueHole
	})
}
