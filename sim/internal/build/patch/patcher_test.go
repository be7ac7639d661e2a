package patch

import (
	"bytes"
	"errors"
	"go/parser"
	"go/token"
	"os"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

const library = `package lib

import _ "unsafe"

type (
	queue[T any] struct {
		items []T // in order
	}
	empty struct{}
)

//go:linkname now runtime.now
func now() int

func (q *queue[T]) add(item T) {
	// lock() is not code here.
	lock()
	for i := first(); i < 3; i++ {
		unlock()
	}
retry:
	if ready(item, "lock()") {
		goto retry
	}
	unlock()
}

func add() { relock() }
`

var add = Func("lib.go", "queue.add")

func apply(t *testing.T, files map[string]string, patches ...*Patch) (map[string][]byte, error) {
	t.Helper()
	patcher := NewPatcher(testfiles.New(t, files), os.ReadFile)
	var all []error
	for _, p := range patches {
		all = append(all, patcher.Apply(p))
	}
	return patcher.Files(), errors.Join(all...)
}

func of(edits ...SourceEdit) *Patch { return &Patch{Edits: edits} }

func TestEditsKeepTheLinesAndParse(t *testing.T) {
	for want, p := range map[string]*Patch{
		"add(item T) { if hook { \treturn;};\n":     of(add.Prepend("\nif hook {\n\treturn\n}")),
		"func add() { a(); b(); relock() }":         of(Func("lib.go", "add").Prepend("a()"), Func("lib.go", "add").Prepend("b()")),
		"\ta(); lock(); b()\n":                      of(add.Statement("lock(").After("b()"), add.Statement("lock ( )").Before("a()")),
		"\t\tunlock(); a()\n\t}":                    of(add.Statement("for").Statement("unlock()").After("a()")),
		"\ta(); unlock()\n}":                        of(add.NthStatement(2, 2, "unlock()").Before("a()")),
		"\t}; a()\nretry:":                          of(add.Statement("for").After("a()")),
		"retry: a();\n":                             of(add.Statement("retry:").Prepend("a()")),
		"\"lock()\") { a();\n":                      of(add.Statement("if ready(").Prepend("a()")),
		"func (q *queue[T]) stockAdd(":              of(add.Rename("stockAdd")),
		"items []T; a int;b int // in order":        of(Struct("lib.go", "queue").AddFields("a int\nb int")),
		"empty struct{a int;}":                      of(Struct("lib.go", "empty").AddFields("a int")),
		"// lock() is not code here.\n\tb(); a()\n": of(File("old.go", "lib.go").Replace("lock()", "a()"), add.Statement("lock()").Before("b()")),
		"//go:linkname now other.now\nfunc":         of(File("lib.go").Replace("//go:linkname now runtime.now", "//go:linkname now other.now")),
		"for j := first(); j < 3; j++":              of(add.ReplaceAll("i", "j")),
		"i := second()":                             of(add.Replace("gone", "third").Or(add.Replace("first", "second"))),
	} {
		files, err := apply(t, map[string]string{"lib.go": library}, p)
		got := string(files["lib.go"])
		if err == nil {
			_, err = parser.ParseFile(token.NewFileSet(), "", got, 0)
		}
		if err != nil || !strings.Contains(got, want) || strings.Count(got, "\n") != strings.Count(library, "\n") {
			t.Errorf("expected %q and as many lines as before, found the error %v and:\n%s", want, err, got)
		}
	}
}

func TestAMismatchIsExplainedAndChangesNothing(t *testing.T) {
	for want, edit := range map[string]SourceEdit{
		"lib.go: expected func queue.remove, found none":                                    Func("lib.go", "queue.remove").Prepend("a()"),
		"other.go: expected the file, found none":                                           File("other.go").Replace("a", "b"),
		"in func queue.add, expected 1 of the statements to begin with `unlock()`, found 2": add.Statement("unlock()").After("a()"),
		"expected 3 of the statements to begin with `unlock()`, found 2":                    add.NthStatement(1, 3, "unlock()").After("a()"),
		"to begin with `i := first()`, found 0":                                             add.Statement("i := first()").After("a()"),
		"expected `unlock()` once, found it 2 times":                                        add.Replace("unlock()", "a()"),
		"expected `gone`, found it 0 times":                                                 add.ReplaceAll("gone", "a").Or(add.Replace("lost", "a")),
		"in func now, expected a body":                                                      Func("lib.go", "now").Prepend("a()"),
		"another edit changes the same code":                                                add.Rename("other"),
	} {
		p := of(add.Rename("stockAdd"), edit)
		p.Adds = map[string]string{"new.go": "package lib\n"}
		files, err := apply(t, map[string]string{"lib.go": library}, p)
		if err == nil || !strings.Contains(err.Error(), want) || len(files) > 0 {
			t.Errorf("expected %q and no change, found %v and %s", want, err, files)
		}
	}
}

func TestAnchorsSurviveUnrelatedChanges(t *testing.T) {
	p := of(add.Statement("if ready(item,").Before("hook()"))
	for name, test := range map[string]struct {
		files map[string]string
		// edited is empty if the anchor must not match.
		edited string
	}{
		"another signature":     {map[string]string{"lib.go": strings.Replace(library, "add(item T)", "add(ctx any, item T)", 1)}, "lib.go"},
		"a comment and a break": {map[string]string{"lib.go": strings.Replace(library, "ready(item", "ready( // why\nitem", 1)}, "lib.go"},
		"newer syntax":          {map[string]string{"lib.go": strings.Replace(library, "func now() int", "func (empty) generic[T any]() {}", 1)}, "lib.go"},
		"another file":          {map[string]string{"lib.go": "package lib\n", "a_test.go": library, "queue.go": library}, "queue.go"},
		"a renamed file":        {map[string]string{"queue.go": library}, "queue.go"},
		"a file of one system":  {map[string]string{"queue_windows.go": library, "queue_linux.go": library}, ""},
	} {
		files, err := apply(t, test.files, p)
		isEdited := bytes.Contains(files[test.edited], []byte("hook(); if ready("))
		if wanted := test.edited != ""; isEdited != wanted || (err == nil) != wanted {
			t.Errorf("%s: expected an edit of %q, found %v and %s", name, test.edited, err, files)
		}
	}
}
