package goparse

import (
	"errors"
	"go/token"
	"runtime"
	"strings"
	"testing"
)

func TestManyErrorsLeaveTheTree(t *testing.T) {
	const functions = 30
	text := "package p\n" + strings.Repeat("func _[]() {}\n", functions)
	file, err := File(token.NewFileSet(), "p.go", []byte(text))
	if err == nil || len(file.Decls) != functions {
		t.Errorf("expected an error and %d functions, found %d and the error %v", functions, len(file.Decls), err)
	}
}

func TestUnknownSyntaxIsAnErrorWithARemedy(t *testing.T) {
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
