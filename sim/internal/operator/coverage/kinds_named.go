package coverage

import (
	"go/ast"
	"go/types"
	"regexp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// kindNames finds the API kinds that code names. It reads declarations, because the types of dependencies are unknown.
type kindNames struct {
	program  *Codebase
	isServed func(kind string) bool
	// declared holds the kind that a field or parameter holds or lists, or that a function returns.
	declared map[types.Object]string
	// listed holds the kinds for which the program has a lister.
	listed map[string]bool
}

func newKindNames(p *Codebase, isServed func(string) bool) *kindNames {
	k := &kindNames{program: p, isServed: isServed, declared: map[types.Object]string{}, listed: map[string]bool{}}
	for _, f := range p.files {
		ast.Inspect(f.syntax, k.declare)
	}
	delete(k.declared, nil)
	return k
}

func (k *kindNames) declare(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.Field:
		kind := k.ofType(n.Type)
		if listed, is := strings.CutSuffix(source.TypeName(n.Type), "Lister"); is && k.isServed(listed) { // as lister-gen names it
			kind, k.listed[listed] = listed, true
		}
		for _, name := range n.Names {
			k.declared[k.program.object(name)] = kind
		}
	case *ast.FuncDecl:
		if n.Type.Results.NumFields() > 0 {
			k.declared[k.program.object(n.Name)] = k.ofType(n.Type.Results.List[0].Type)
		}
	}
	return true
}

// apiPackage matches the import path of a package with one version of an API group.
var apiPackage = regexp.MustCompile(`/v\d+((alpha|beta)\d+)?$`)

// ofType returns the kind that a type expression names, or "". A namesake such as net.IP is no kind.
func (k *kindNames) ofType(e ast.Expr) string {
	if pointer, is := e.(*ast.StarExpr); is {
		e = pointer.X
	}
	isAPI := false
	if named, is := k.program.object(e).(*types.TypeName); is {
		fields, isStruct := named.Type().Underlying().(*types.Struct)
		isAPI = isStruct && slices.ContainsFunc(slices.Collect(fields.Fields()), func(f *types.Var) bool { return f.Name() == "ObjectMeta" })
	} else if selector, is := e.(*ast.SelectorExpr); is {
		from, isImported := k.program.object(selector.X).(*types.PkgName)
		isAPI = isImported && apiPackage.MatchString(from.Imported().Path())
	}
	if name := source.TypeName(e); isAPI && k.isServed(name) {
		return name
	}
	return ""
}

// groupClient matches the method of a generated clientset that returns the client of an API group, such as CoreV1.
var groupClient = regexp.MustCompile(`V\d+((alpha|beta)\d+)?$`)

// ofClient returns the kind in an expression such as CoreV1().Pods, or "".
func (k *kindNames) ofClient(e *ast.SelectorExpr) string {
	if group, is := e.X.(*ast.CallExpr); !is || !groupClient.MatchString(source.TypeName(group.Fun)) {
		return ""
	}
	for _, ending := range [][2]string{{"s", ""}, {"es", ""}, {"ies", "y"}} {
		if stem, is := strings.CutSuffix(e.Sel.Name, ending[0]); is && k.isServed(stem+ending[1]) {
			return stem + ending[1]
		}
	}
	return ""
}

// in returns the kinds that some code names, in the order of the text.
func (k *kindNames) in(code ast.Node) (kinds []string) {
	ast.Inspect(code, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.SelectorExpr:
			kinds = appendNew(kinds, k.ofType(n), k.ofClient(n))
		case *ast.Ident:
			kinds = appendNew(kinds, k.ofType(n), k.declared[k.program.object(n)])
		}
		return true
	})
	return kinds
}

// asserted returns the kinds to which a function converts its parameters, as event handlers and webhooks do.
func (k *kindNames) asserted(f *ast.FuncDecl) (kinds []string) {
	for _, assertion := range source.Nodes[*ast.TypeAssertExpr](f) {
		if v, is := k.program.object(assertion.X).(*types.Var); is && v.Kind() == types.ParamVar && v.Pos() < f.Type.End() && assertion.Type != nil {
			kinds = appendNew(kinds, k.ofType(assertion.Type))
		}
	}
	return kinds
}

// appendNew appends the kinds that are neither "" nor in the list.
func appendNew(all []string, kinds ...string) []string {
	for _, kind := range kinds {
		if kind != "" && !slices.Contains(all, kind) {
			all = append(all, kind)
		}
	}
	return all
}
