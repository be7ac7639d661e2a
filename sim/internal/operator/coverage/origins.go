package coverage

import (
	"cmp"
	"go/ast"
	"go/token"
	"go/types"
	"path"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// An origin is a change outside of any function: a declaration in a Go file, or a whole other file.
type origin struct{ name, file string }

// A declaration defines a constant, a package-level variable, or a field of a struct.
type declaration struct {
	name   string
	file   *file
	syntax ast.Node
	object types.Object
	// doc may hold go:embed directives.
	doc *ast.CommentGroup
}

func (d *declaration) key() string { return d.file.Package + "." + d.name }

// value returns the value of a constant, which iota can change without an edit of the constant's line.
func (d *declaration) value() string {
	if c, is := d.object.(*types.Const); is {
		return c.Val().ExactString()
	}
	return ""
}

func declarationsOf(p *Codebase) (all []*declaration) {
	for _, f := range p.files {
		add := func(prefix string, names []*ast.Ident, syntax ast.Node, doc *ast.CommentGroup) {
			for _, name := range names {
				if object := p.info.Defs[name]; object != nil {
					all = append(all, &declaration{name: prefix + name.Name, file: f, syntax: syntax, object: object, doc: doc})
				}
			}
		}
		for _, decl := range f.syntax.Decls {
			for _, spec := range slices.Concat(source.Specs[*ast.ValueSpec](decl, token.CONST), source.Specs[*ast.ValueSpec](decl, token.VAR)) {
				add("", spec.Names, spec, cmp.Or(spec.Doc, decl.(*ast.GenDecl).Doc))
			}
			for _, spec := range source.Specs[*ast.TypeSpec](decl, token.TYPE) {
				if structure, is := spec.Type.(*ast.StructType); is {
					for _, field := range structure.Fields.List {
						add(spec.Name.Name+".", field.Names, field, nil)
					}
				}
			}
		}
	}
	return all
}

// findChangedDeclarations fills in m.origins.
func (m *mapper) findChangedDeclarations() {
	others := map[string]*declaration{}
	for _, d := range declarationsOf(m.Other) {
		others[d.key()] = d
	}
	all := declarationsOf(m.program)
	for _, d := range all {
		m.origins[d.object] = m.embeddedBy(d)
		if m.differs(d, others[d.key()]) {
			m.origins[d.object] = append(m.origins[d.object], origin{d.name, d.file.Path})
		}
	}
	for grown := true; grown; { // a variable may be computed from another, as a parsed template is from its text
		grown = false
		for _, d := range all {
			outsideFunctions(d.syntax, func(n ast.Node) {
				for _, o := range m.originsOf(n) {
					if !slices.Contains(m.origins[d.object], o) {
						m.origins[d.object], grown = append(m.origins[d.object], o), true
					}
				}
			})
		}
	}
}

// differs reports whether a declaration has changed. other is nil if the other revision lacks it.
func (m *mapper) differs(d, other *declaration) bool {
	if other == nil || d.value() != other.value() {
		return true
	}
	touched := false
	if d.file.textOf(d.syntax) != other.file.textOf(other.syntax) {
		outsideFunctions(d.syntax, func(n ast.Node) {
			switch n.(type) {
			case *ast.Ident, *ast.BasicLit:
				touched = touched || m.touches(d.file.Path, n)
			}
		})
	}
	return touched
}

// outsideFunctions visits the nodes of a declaration, without the bodies of function literals, which have blocks of their own.
func outsideFunctions(root ast.Node, visit func(ast.Node)) {
	ast.Inspect(root, func(n ast.Node) bool {
		if _, isBody := n.(*ast.BlockStmt); isBody || n == nil {
			return false
		}
		visit(n)
		return true
	})
}

// originsOf returns the changes that an identifier refers to, or the changed files that a string names.
func (m *mapper) originsOf(n ast.Node) (all []origin) {
	if name, is := n.(*ast.Ident); is {
		return m.origins[m.program.info.Uses[name]]
	}
	if text, is := source.StringLiteral(n); is && strings.ContainsAny(text, "./") { // a single word is rarely a path
		for _, file := range m.Data {
			if namesFile(text, file) {
				all = append(all, origin{file, file})
			}
		}
	}
	return all
}

// namesFile reports whether a string is the end of a file's path, or else a folder or a pattern that includes the file.
func namesFile(text, file string) bool {
	name := strings.TrimPrefix(path.Clean(text), "/")
	return strings.HasSuffix("/"+file, "/"+name) || strings.Contains(text, "/") && strings.Trim(name, "*/.") != "" && includes(name, file)
}

// includes reports whether a pattern matches a file, or a folder above it.
func includes(pattern, file string) bool {
	for ; file != "."; file = path.Dir(file) {
		if matches, _ := path.Match(pattern, file); matches { // most strings are not meant as patterns
			return true
		}
	}
	return false
}

// embeddedBy returns the changed files that the go:embed directives of a variable include.
func (m *mapper) embeddedBy(d *declaration) (all []origin) {
	var patterns []string
	for _, comment := range cmp.Or(d.doc, &ast.CommentGroup{}).List {
		if rest, is := strings.CutPrefix(comment.Text, "//go:embed "); is {
			patterns = append(patterns, strings.Fields(rest)...)
		}
	}
	for _, file := range m.Data {
		if slices.ContainsFunc(patterns, func(pattern string) bool {
			return includes(path.Join(path.Dir(d.file.Path), strings.TrimPrefix(strings.Trim(pattern, "\"`"), "all:")), file)
		}) {
			all = append(all, origin{file, file})
		}
	}
	return all
}
