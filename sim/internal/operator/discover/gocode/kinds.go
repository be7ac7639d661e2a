package gocode

import (
	"go/ast"
	"go/token"
	"io/fs"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	apischema "k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/repofile"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// A GoKind is a custom kind as its Go type declares it. Projects that generate their CRDs at build
// time or run time have no CRD files.
type GoKind struct {
	Kind     string
	Versions []string
	Cluster  bool // the kind is cluster-scoped
	Status   bool // the kind has a status subresource
}

// CRDFromGoTypes synthesizes the CRD of a resource from its Go type in the first folder that has
// one, or returns nil. The CRD has no schema and accepts any fields.
func CRDFromGoTypes(folders []string, resource apischema.GroupResource) map[string]any {
	for _, dir := range folders {
		declared := KindsOf(dir, resource.Group)
		for _, plural := range slices.Sorted(maps.Keys(declared)) {
			if d := declared[plural]; IsResourceOf(resource.Resource, d.Kind) {
				if resource.Resource == guessedPlural(d.Kind) { // the name comes from the kind, and not from a request
					resource.Resource = plural
				}
				return d.ToCRD(resource)
			}
		}
	}
	return nil
}

// versionFolder matches the name of a package that holds one API version.
var versionFolder = regexp.MustCompile(`^v\d+((alpha|beta)\d+)?$`)

// KindsOf returns the kinds of an API group by their resource names. It reads the packages below dir
// that are named like a version and that declare the group, or whose parent package does.
func KindsOf(dir, group string) map[string]*GoKind {
	all := map[string]*GoKind{}
	_ = userfile.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error { // the callback never fails
		switch {
		case err != nil || !entry.IsDir():
			return nil //nolint:nilerr // an unreadable folder declares no kind
		case repofile.IsSkippedFolder(entry.Name()) && path != dir:
			return fs.SkipDir
		case versionFolder.MatchString(entry.Name()) && (declaresGroup(path, group) || declaresGroup(filepath.Dir(path), group)):
			addGoKinds(path, all)
		}
		return nil
	})
	return all
}

// declaresGroup reports whether the package in dir declares an API group as its own: with a
// +groupName marker, a constant or variable named like GroupName, or a GroupVersion literal. Other
// fields named Group do not count, because they may refer to another group.
func declaresGroup(dir, group string) (found bool) {
	namesGroup := func(name, value ast.Expr) bool {
		id, isIdent := name.(*ast.Ident)
		literal, isLiteral := value.(*ast.BasicLit)
		return isIdent && isLiteral && strings.HasSuffix(strings.TrimSuffix(strings.ToLower(id.Name), "name"), "group") && strings.Trim(literal.Value, "\"`") == group
	}
	for _, file := range source.Containing(source.Package(dir), group) {
		for _, comment := range file.Comments {
			found = found || slices.Contains(strings.Fields(strings.ReplaceAll(comment.Text(), `"`, "")), "+groupName="+group)
		}
		for node := range ast.Preorder(file.File) {
			switch n := node.(type) {
			case *ast.ValueSpec:
				for i := range min(len(n.Names), len(n.Values)) {
					found = found || namesGroup(n.Names[i], n.Values[i])
				}
			case *ast.AssignStmt:
				found = found || namesGroup(n.Lhs[0], n.Rhs[0])
			case *ast.CompositeLit:
				found = found || source.TypeName(n.Type) == "GroupVersion" && slices.ContainsFunc(n.Elts, func(e ast.Expr) bool {
					field, ok := e.(*ast.KeyValueExpr)
					return ok && namesGroup(field.Key, field.Value)
				})
			}
		}
	}
	return found
}

// A goStruct is a struct type and the text of the comments between it and the previous declaration.
// Markers often form a comment of their own, above the doc comment.
type goStruct struct {
	fields   []*ast.Field
	comments string
}

// goStructs returns the struct types of the package in dir, by name.
func goStructs(dir string) map[string]goStruct {
	all := map[string]goStruct{}
	for _, file := range source.Containing(source.Package(dir), "struct") {
		previous := file.Name.End()
		for _, declaration := range file.Decls {
			for _, spec := range source.Specs[*ast.TypeSpec](declaration, token.TYPE) {
				if structure, ok := spec.Type.(*ast.StructType); ok {
					all[spec.Name.Name] = goStruct{structure.Fields.List, commentsBetween(file, previous, spec.Pos())}
				}
				previous = spec.End()
			}
			previous = declaration.End()
		}
	}
	return all
}

func commentsBetween(file *source.File, from, to token.Pos) string {
	var text strings.Builder
	for _, comment := range file.Comments {
		if comment.Pos() >= from && comment.End() <= to {
			text.WriteString(comment.Text())
		}
	}
	return text.String()
}

// addGoKinds adds the kinds of one API version: the structs that have an ObjectMeta and a List type.
func addGoKinds(dir string, all map[string]*GoKind) {
	structs := goStructs(dir)
	for _, kind := range slices.Sorted(maps.Keys(structs)) {
		s := structs[kind]
		if _, hasList := structs[kind+"List"]; !hasList || !slices.ContainsFunc(s.fields, func(f *ast.Field) bool { return source.TypeName(f.Type) == "ObjectMeta" }) {
			continue
		}
		d := all[Plural(kind)]
		if d == nil {
			d = &GoKind{Kind: kind}
			all[Plural(kind)] = d
		}
		d.Versions = append(d.Versions, filepath.Base(dir))
		d.Cluster = strings.Contains(s.comments, "nonNamespaced") || strings.Contains(strings.ReplaceAll(s.comments, `"`, ""), "scope=Cluster")
		d.Status = !strings.Contains(s.comments, "genclient:noStatus") && slices.ContainsFunc(s.fields, func(f *ast.Field) bool {
			return len(f.Names) > 0 && f.Names[0].Name == "Status"
		})
	}
}

// ToCRD returns a CRD without a schema, which accepts any fields.
func (d *GoKind) ToCRD(resource apischema.GroupResource) map[string]any {
	scope := "Namespaced"
	if d.Cluster {
		scope = "Cluster"
	}
	var versions []any
	for i, name := range d.Versions {
		v := map[string]any{"name": name, "served": true, "storage": i == len(d.Versions)-1,
			"schema": map[string]any{"openAPIV3Schema": map[string]any{"type": "object", "x-kubernetes-preserve-unknown-fields": true}}}
		if d.Status {
			v["subresources"] = map[string]any{"status": map[string]any{}}
		}
		versions = append(versions, v)
	}
	return map[string]any{
		"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition", "metadata": map[string]any{"name": resource.String()},
		"spec": map[string]any{"group": resource.Group, "scope": scope, "versions": versions,
			"names": map[string]any{"plural": resource.Resource, "singular": strings.ToLower(d.Kind), "kind": d.Kind, "listKind": d.Kind + "List"}},
	}
}
