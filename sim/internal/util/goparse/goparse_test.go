package goparse

import (
	"errors"
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"runtime"
	"slices"
	"strings"
	"testing"
)

const genericMethods = `package p

type List[E any] []E

// Map is generic.
func (l List[E]) Map[R any](f func(E) R) (all List[R]) {
	for _, e := range l {
		all = append(all, f(e))
	}
	return all
}

func (
	l *List[E],
) /* [ */ Pair[
	K comparable,
	V interface{ ~[]E },
](K, V) {}

func (l List[E]) Len /* [T any] */ () int { return len(l) }

func use(l List[int]) {
	l.Map(func(int) string { return "" }).Len()
	l.Pair[string, []int]("", nil)
	_ = List[int].Map[bool]
}
`

func TestGenericMethodsHaveTheirTypeParameters(t *testing.T) {
	positions := token.NewFileSet()
	for range 2 { // the second file does not begin at the first position of the set
		file, err := WithComments(positions, "p.go", []byte(genericMethods))
		if err != nil {
			t.Fatal(err)
		}
		var found []string
		for node := range ast.Preorder(file) {
			method, isFunction := node.(*ast.FuncDecl)
			if !isFunction || method.Type.TypeParams == nil {
				continue
			}
			for _, parameter := range method.Type.TypeParams.List {
				at := positions.Position(parameter.Pos())
				found = append(found, fmt.Sprint(types.ExprString(method.Recv.List[0].Type), " ", method.Name, " ", parameter.Names, " ", at))
			}
		}
		want := []string{"List[E] Map [R] p.go:6:22", "*List[E] Pair [K] p.go:16:2", "*List[E] Pair [V] p.go:17:2"}
		if !slices.Equal(found, want) {
			t.Errorf("expected %q, found %q", want, found)
		}
	}
}

// The call graph of package coverage needs the method behind each call, also of a call on the result of a generic method.
func TestCallsOfGenericMethodsAreResolved(t *testing.T) {
	positions := token.NewFileSet()
	file, err := File(positions, "p.go", []byte(genericMethods))
	if err != nil {
		t.Fatal(err)
	}
	info := &types.Info{Uses: map[*ast.Ident]types.Object{}}
	tolerant := types.Config{Error: func(error) {}}
	_, _ = tolerant.Check("p", positions, []*ast.File{file}, info)
	var found []string
	for node := range ast.Preorder(file) {
		if selector, isSelector := node.(*ast.SelectorExpr); isSelector && info.Uses[selector.Sel] != nil {
			found = append(found, info.Uses[selector.Sel].Name())
		}
	}
	if want := []string{"Len", "Map", "Pair", "Map"}; !slices.Equal(found, want) {
		t.Errorf("expected the methods %q, found %q", want, found)
	}
}

func TestAnyNumberOfGenericMethodsParses(t *testing.T) {
	const methods = 30
	text := "package p\n" + strings.Repeat("func (T) _[P any]() {}\n", methods)
	file, err := File(token.NewFileSet(), "p.go", []byte(text))
	if err != nil || len(file.Decls) != methods {
		t.Errorf("expected %d methods, found %d and the error %v", methods, len(file.Decls), err)
	}
}

func TestOtherSyntaxIsAnErrorWithARemedy(t *testing.T) {
	for name, c := range map[string]struct{ code, place string }{
		"a mistake":                     {"var v = )", "p.go:2:9: "},
		"in a generic method's line":    {"func (T) M[P any]() { _ = ) }", "p.go:2:27: "},
		"in its receiver":               {"func (a b c) M[P any]() {}", "p.go:2:11: "},
		"an empty list of parameters":   {"func (T) M[]() {}", "p.go:2:12: "},
		"behind a directive":            {"//line other.y:70\nvar v = )", "p.go:3:9: "},
		"a file that ends in a method":  {"func (T) M[P any", "p.go:2:"},
		"a file that ends in a bracket": {"func (T) M[", "p.go:2:"},
		"a receiver without a method":   {"func (T)", "p.go:2:"},
	} {
		file, err := File(token.NewFileSet(), "p.go", []byte("package p\n"+c.code))
		if _, isUnparsed := errors.AsType[*FileError](err); !isUnparsed || file.Name.Name != "p" {
			t.Errorf("%s: expected a FileError beside the tree, found %v", name, err)
			continue
		}
		if !strings.HasPrefix(err.Error(), c.place) || !strings.Contains(err.Error(), runtime.Version()) {
			t.Errorf("%s: expected %q and the Go that has built the parser, found %q", name, c.place, err)
		}
	}
}

func TestAHeaderIgnoresTheCode(t *testing.T) {
	file, err := Header([]byte("package p\nimport \"os\"\nvar v = )"))
	if err != nil || len(file.Imports) != 1 {
		t.Errorf("expected one import, found %v and the error %v", file.Imports, err)
	}
}
