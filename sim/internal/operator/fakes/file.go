package fakes

import (
	"errors"
	"fmt"
	"go/ast"
	"go/build/constraint"
	"go/token"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/util/goparse"
)

// Tag is the build tag that hides a file of fakes from the operator's own builds.
const Tag = "vmreplay"

// The directives of a file of fakes.
const (
	// ReplaceDirective precedes a fake. The name of the function or method that the fake replaces follows.
	ReplaceDirective = "//vmreplay:replace"
	// PodsDirective precedes the variable that receives the pods.
	PodsDirective = "//vmreplay:pods"
)

// A FakesFile is a parsed file of fakes.
type FakesFile struct {
	// Name is the path that messages show: relative to the module, with forward slashes.
	Name         string
	Replacements []Replacement

	text       []byte
	syntax     *ast.File
	positions  *token.FileSet
	constraint *ast.Comment
	variables  []variable
}

// A Replacement is a function of the operator that has a fake.
type Replacement struct {
	// Function is "AddMember", or "Client.AddMember" for a method.
	Function string
	// At is the file and line of the fake.
	At string

	fake *ast.FuncDecl
}

// A variable is a package-level variable of a file of fakes.
type variable struct {
	name, at  string
	holdsPods bool
}

// Parse reads a file of fakes. The error lists every mistake with its line.
func Parse(name string, text []byte) (*FakesFile, error) {
	f := &FakesFile{Name: name, text: text, positions: token.NewFileSet()}
	var err error
	if f.syntax, err = goparse.WithComments(f.positions, name, text); err != nil {
		return nil, err
	}
	var mistakes []error
	attached := map[*ast.Comment]bool{}
	for _, decl := range f.syntax.Decls {
		if function, is := decl.(*ast.FuncDecl); is {
			for _, c := range directivesIn(function.Doc, ReplaceDirective) {
				attached[c] = true
				mistakes = append(mistakes, f.addReplacement(c, function))
			}
		}
		for _, spec := range source.Specs[*ast.ValueSpec](decl, token.VAR) {
			marks := append(directivesIn(decl.(*ast.GenDecl).Doc, PodsDirective), directivesIn(spec.Doc, PodsDirective)...)
			for _, c := range marks {
				attached[c] = true
			}
			f.addVariables(spec, len(marks) > 0)
		}
	}
	for _, group := range f.syntax.Comments {
		for _, c := range group.List {
			if constraint.IsGoBuild(c.Text) && c.Pos() < f.syntax.Package {
				f.constraint = c
			} else if strings.HasPrefix(c.Text, "//vmreplay:") && !attached[c] {
				mistakes = append(mistakes, fmt.Errorf("%s: expected %s NAME directly above a function, or %s directly above a variable, found %s",
					f.at(c), ReplaceDirective, PodsDirective, c.Text))
			}
		}
	}
	if f.constraint == nil || !slices.Equal(strings.Fields(f.constraint.Text), []string{"//go:build", Tag}) {
		mistakes = append(mistakes, fmt.Errorf("%s:1: expected the line //go:build %s before the package clause: it keeps the fakes out of the operator's own builds", name, Tag))
	}
	return f, errors.Join(mistakes...)
}

// Package returns the name of the file's package.
func (f *FakesFile) Package() string { return f.syntax.Name.Name }

func (f *FakesFile) at(n ast.Node) string {
	return fmt.Sprintf("%s:%d", f.Name, f.positions.PositionFor(n.Pos(), false).Line)
}

func directivesIn(doc *ast.CommentGroup, directive string) (found []*ast.Comment) {
	if doc == nil {
		return nil
	}
	for _, c := range doc.List {
		if strings.Fields(c.Text)[0] == directive {
			found = append(found, c)
		}
	}
	return found
}

func (f *FakesFile) addReplacement(directive *ast.Comment, fake *ast.FuncDecl) error {
	words := strings.Fields(directive.Text)
	if len(words) != 2 || !token.IsIdentifier(words[1]) {
		return fmt.Errorf("%s: expected one name after %s, without a package or a type, found %q: the fake of a method is a method of the same type",
			f.at(directive), ReplaceDirective, strings.Join(words[1:], " "))
	}
	r := Replacement{Function: receiverPrefix(fake) + words[1], At: f.at(fake), fake: fake}
	if words[1] == fake.Name.Name {
		return fmt.Errorf("%s: expected a fake with a name of its own, such as %s, found %s", r.At, NameFor(words[1]), words[1])
	}
	if i := slices.IndexFunc(f.Replacements, func(other Replacement) bool { return other.Function == r.Function }); i >= 0 {
		return fmt.Errorf("%s: expected one fake of %s, found another at %s", r.At, r.Function, f.Replacements[i].At)
	}
	f.Replacements = append(f.Replacements, r)
	return nil
}

func (f *FakesFile) addVariables(spec *ast.ValueSpec, holdsPods bool) {
	for _, name := range spec.Names {
		if name.Name != "_" {
			f.variables = append(f.variables, variable{name: name.Name, at: f.at(name), holdsPods: holdsPods})
		}
	}
}

// NameFor returns the usual name of the fake of a function or method.
func NameFor(function string) string {
	letters := []rune(function)
	return "fake" + strings.ToUpper(string(letters[:1])) + string(letters[1:])
}

// FunctionOf returns the name of a declaration in the form of Replacement.Function.
func FunctionOf(f *ast.FuncDecl) string { return receiverPrefix(f) + f.Name.Name }

func receiverPrefix(f *ast.FuncDecl) string {
	if f.Recv == nil || len(f.Recv.List) == 0 {
		return ""
	}
	return source.TypeName(ast.Unparen(f.Recv.List[0].Type)) + "."
}

// Unreplaceable says why a function cannot have a fake, or returns "".
func Unreplaceable(f *ast.FuncDecl) string {
	switch {
	case f.Type.TypeParams != nil || hasGenericReceiver(f):
		return "it is generic"
	case f.Body == nil:
		return "it is not written in Go"
	case f.Recv == nil && (f.Name.Name == "init" || f.Name.Name == "main"):
		return "it starts the program"
	}
	return ""
}

func hasGenericReceiver(f *ast.FuncDecl) bool {
	return f.Recv != nil && len(source.Nodes[*ast.IndexExpr](f.Recv))+len(source.Nodes[*ast.IndexListExpr](f.Recv)) > 0
}
