package values

import (
	"cmp"
	"go/ast"
	"go/token"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// maxKeys limits the labels and annotations that are fields of one kind.
const maxKeys = 40

// A metadataKey is a label or annotation that the operator's code reads.
type metadataKey struct {
	in       string // "labels" or "annotations"
	name     string
	compared []string // the values that the code compares it to
	written  bool     // the code also sets it
}

func (k *metadataKey) candidates() (all []any) {
	for _, text := range k.compared {
		if safe, ok := harmlessText("", text); ok {
			all = append(all, safe)
		}
	}
	switch {
	case named(k.name, "*topology*"):
		return append(all, corev1.LabelHostname, corev1.LabelTopologyZone)
	case named(k.name, "*duration *interval *timeout *ttl"):
		return append(all, "1h", "2h")
	case named(k.name, "*limit *count *replicas *seconds"):
		return append(all, "2", "3")
	}
	return append(all, "true", "false")
}

// metadataKeys returns the labels and annotations that a user may set for the operator on the kind of the
// examples. It leaves out a key that the operator's code also writes, because that is probably bookkeeping, unless
// one of the examples has the key.
func (c *Corpus) metadataKeys(e *examples) []metadataKey {
	if c == nil {
		return nil
	}
	var used, others []metadataKey
	for _, k := range c.keys {
		if len(e.at(delta.PathOf("metadata", k.in, k.name).String())) > 0 {
			used = append(used, k)
		} else if !k.written && strings.Contains(k.name, "/") && !strings.Contains(k.name, ".kubernetes.io/") {
			others = append(others, k)
		}
	}
	all := slices.Concat(used, others)
	return all[:min(len(all), maxKeys)]
}

// A keyIndex holds the constants of the operator's Go files, and the places that use a key of a map. Without
// type information, only the name of a map, as in pod.Labels, shows that it holds labels or annotations.
type keyIndex struct {
	constants map[string]constant // by "package.Name", and by "Name"
	uses      []keyUse
}

// A constant is an expression and the name of its package.
type constant struct {
	expr ast.Expr
	pkg  string
}

type keyUse struct {
	in       string
	key      constant
	compared []constant
	written  bool
}

// keysInSource returns the labels and annotations that Go files read, sorted by name.
func keysInSource(paths []string) (all []metadataKey) {
	src := &keyIndex{constants: map[string]constant{}}
	for _, path := range paths { // one at a time, so that a large repository is never in memory as a whole
		for _, file := range source.Valid(source.Containing([]string{path}, "nnotation", "abel", "const")) {
			src.read(file)
		}
	}
	found, written := map[[2]string]*metadataKey{}, map[string]bool{}
	for _, use := range src.uses {
		name := src.text(use.key, 0)
		written[name] = written[name] || use.written
		if use.written || len(validation.IsQualifiedName(name)) > 0 || discover.IsCommonKey(name) {
			continue
		}
		id := [2]string{name, use.in}
		if found[id] == nil {
			found[id] = &metadataKey{in: use.in, name: name}
		}
		for _, c := range use.compared {
			if value := src.text(c, 0); value != "" && !slices.Contains(found[id].compared, value) {
				found[id].compared = append(found[id].compared, value)
			}
		}
	}
	for _, k := range found {
		k.written = written[k.name]
		all = append(all, *k)
	}
	slices.SortFunc(all, func(a, b metadataKey) int { return cmp.Or(cmp.Compare(a.name, b.name), cmp.Compare(a.in, b.in)) })
	return all
}

func (src *keyIndex) read(file *source.File) {
	pkg := file.Name.Name
	for _, decl := range file.Decls {
		for _, defined := range source.Definitions(decl) {
			c := constant{defined.Value, pkg}
			src.constants[pkg+"."+defined.Name], src.constants[defined.Name] = c, c
		}
		if function, ok := decl.(*ast.FuncDecl); ok {
			r := &reader{keyIndex: src, pkg: pkg, useOf: map[ast.Expr]int{}, variables: map[string]int{}}
			ast.Inspect(function, r.findUses)
			ast.Inspect(function, r.findComparisons)
		}
	}
}

// maxConstantDepth limits how many definitions text follows.
const maxConstantDepth = 8

// text returns the value of a constant string expression, or "".
func (src *keyIndex) text(c constant, depth int) string {
	if depth > maxConstantDepth {
		return ""
	}
	switch e := c.expr.(type) {
	case *ast.BasicLit:
		text, _ := strconv.Unquote(e.Value)
		return text
	case *ast.Ident:
		return src.text(src.constants[c.pkg+"."+e.Name], depth+1)
	case *ast.SelectorExpr: // the package may be imported under another name
		return src.text(cmp.Or(src.constants[source.ValueName(e.X)+"."+e.Sel.Name], src.constants[e.Sel.Name]), depth+1)
	case *ast.CallExpr:
		if len(e.Args) == 1 && source.ValueName(e.Fun) == "string" {
			return src.text(constant{e.Args[0], c.pkg}, depth+1)
		}
	case *ast.BinaryExpr:
		if x, y := src.text(constant{e.X, c.pkg}, depth+1), src.text(constant{e.Y, c.pkg}, depth+1); x != "" && y != "" && len(x)+len(y) <= maxLength {
			return x + y
		}
	}
	return ""
}

// mapNamed returns "annotations" or "labels" if an expression's name says so, and else "".
func mapNamed(e ast.Expr) string {
	switch name := source.ValueName(e); {
	case named(name, "*annot* ann anns annos"):
		return "annotations"
	case named(name, "*label* lbls"):
		return "labels"
	}
	return ""
}

// A reader finds the uses of keys in one function.
type reader struct {
	*keyIndex
	pkg       string
	useOf     map[ast.Expr]int // the index in uses of each expression that reads a key
	variables map[string]int   // the same for each variable that holds a key's value
}

func (r *reader) add(e ast.Expr, in string, key ast.Expr, written bool) {
	if _, known := r.useOf[e]; !known {
		r.useOf[e] = len(r.uses)
		r.uses = append(r.uses, keyUse{in: in, key: constant{key, r.pkg}, written: written})
	}
}

func (r *reader) findUses(n ast.Node) bool {
	switch x := n.(type) {
	case *ast.AssignStmt:
		for _, target := range x.Lhs {
			if index, ok := target.(*ast.IndexExpr); ok {
				r.add(index, "", index.Index, true)
			}
		}
	case *ast.KeyValueExpr:
		if _, isField := x.Key.(*ast.Ident); !isField || r.constants[r.pkg+"."+source.ValueName(x.Key)].expr != nil {
			r.add(x, "", x.Key, true)
		}
	case *ast.IndexExpr:
		if in := mapNamed(x.X); in != "" {
			r.add(x, in, x.Index, false)
		}
	case *ast.CallExpr: // a helper such as HasAnnotation(object, key) or lookUp(object.Labels, key)
		if len(x.Args) < 2 || named(source.ValueName(x.Fun), "delete* remove* with*") {
			break
		}
		if in := cmp.Or(mapNamed(x.Fun), mapNamed(x.Args[0])); in != "" {
			r.add(x, in, x.Args[1], named(source.ValueName(x.Fun), "set* add* ensure* update* patch*"))
		}
	}
	return true
}

func (r *reader) findComparisons(n ast.Node) bool {
	switch x := n.(type) {
	case *ast.AssignStmt:
		if i, ok := r.useOf[x.Rhs[0]]; ok {
			r.variables[source.ValueName(x.Lhs[0])] = i
		} else {
			delete(r.variables, source.ValueName(x.Lhs[0]))
		}
	case *ast.BinaryExpr:
		if x.Op == token.EQL || x.Op == token.NEQ {
			r.compare(x.X, x.Y)
			r.compare(x.Y, x.X)
		}
	case *ast.CallExpr:
		if source.ValueName(x.Fun) == "EqualFold" && len(x.Args) == 2 {
			r.compare(x.Args[0], x.Args[1])
		}
	case *ast.SwitchStmt:
		for _, clause := range x.Body.List {
			for _, value := range clause.(*ast.CaseClause).List {
				r.compare(x.Tag, value)
			}
		}
	}
	return true
}

// compare records a value to which an expression is compared, if that holds the value of a key.
func (r *reader) compare(e, value ast.Expr) {
	i, ok := r.useOf[e]
	if variable, isVariable := e.(*ast.Ident); isVariable {
		i, ok = r.variables[variable.Name]
	}
	if ok {
		r.uses[i].compared = append(r.uses[i].compared, constant{value, r.pkg})
	}
}
