package source

import (
	"go/ast"
	"go/parser"
	"go/types"
	"path/filepath"
	"runtime"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

const gears = `package gears

import (
	"net/http"
	meta "example.com/api/v1"
)

const (
	Ready Phase = "Ready"
	first, second = 1, 2
	repeated, too
)

var a, b = pair()

func (g *Gear[T]) Turn() {
	go func() {}()
}

func (Gear) Size() int { return 0 }

func assembly()
`

func TestFileIsParsedOnceUntilItChanges(t *testing.T) {
	dir := testfiles.New(t, map[string]string{"gears.go": gears})
	path := filepath.Join(dir, "gears.go")
	files := make([]*File, 4)
	var readers sync.WaitGroup
	for i := range files {
		readers.Go(func() { files[i] = Read(path)[0] })
	}
	readers.Wait()
	t.Chdir(dir)
	for _, file := range append(files, Parse("gears.go", []byte(gears)), Containing(Package("."), "absent", "Turn")[0]) {
		if file != files[0] {
			t.Fatal("the same file has two syntax trees")
		}
	}

	start := files[0].Pos()
	clear(files)
	runtime.GC()
	if Read(path)[0].Pos() != start {
		t.Error("a file that no stage holds is parsed again")
	}

	testfiles.Write(t, path, "package edited\n")
	if got := Read(path)[0].Name.Name; got != "edited" {
		t.Errorf("after an edit, the package is %s", got)
	}
}

func TestUnreadableAndBrokenFiles(t *testing.T) {
	dir := testfiles.New(t, map[string]string{"a.go": gears, "b.go": "package gears\nfunc Kept() {}\nfunc {", "c.go": "", "a_test.go": gears})
	files := Read(append(Package(dir), filepath.Join(dir, "missing.go"))...)
	if len(files) != 3 || files[1].Err == nil || FunctionName(files[1].Functions()[0]) != "Kept" || files[2].Err == nil {
		t.Fatalf("want a.go, the start of b.go and an empty c.go, got %v", files)
	}
	if valid := Valid(files); len(valid) != 1 || valid[0].Path != filepath.Join(dir, "a.go") {
		t.Errorf("want only a.go to be valid, got %v", valid)
	}
	if found := Containing(Package(dir), "absent"); found != nil {
		t.Errorf("no file contains the word, got %v", found)
	}
}

func TestList(t *testing.T) {
	dir := testfiles.New(t, map[string]string{
		"go.mod": "module \"example.com/gears\" // quoted\n", "ctl/a.go": "", "e2e/b.go": "", "vendor/c.go": "", ".git/d.go": "",
	})
	got, err := List(dir, func(folder string) bool { return folder == "e2e" })
	if diff := cmp.Diff([]string{filepath.Join(dir, "ctl/a.go"), filepath.Join(dir, "go.mod")}, got); diff != "" || err != nil {
		t.Errorf("%v (-want +got):\n%s", err, diff)
	}
	if _, err := List(filepath.Join(dir, "missing"), nil); err == nil {
		t.Error("a missing folder gives no error")
	}
	if got := ModulePath(dir) + "," + ModulePath(filepath.Join(dir, "ctl")); got != "example.com/gears," {
		t.Errorf("the module paths are %s", got)
	}
}

func TestDeclarations(t *testing.T) {
	file := Parse("gears.go", []byte(gears))
	var got []string
	for _, d := range file.Decls {
		for _, defined := range Definitions(d) {
			got = append(got, defined.Name+" "+Name(defined.Type)+" "+types.ExprString(defined.Value))
		}
	}
	for _, function := range file.Functions() {
		got = append(got, FunctionName(function))
	}
	got = append(got, file.ImportOf("http"), file.ImportOf("meta"), file.ImportOf("v1"))
	want := []string{`Ready Phase "Ready"`, "first  1", "second  2", "(*Gear).Turn", "Gear.Size", "net/http", "example.com/api/v1", ""}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	if file.DeclarationAt(17) != ast.Decl(file.Functions()[0]) || file.DeclarationAt(19) != nil {
		t.Error("want line 17 in Turn, and line 19 in no declaration")
	}
	pkg, imports, err := Header([]byte(gears + "func {"))
	if diff := cmp.Diff([]string{"net/http", "example.com/api/v1"}, imports); diff != "" || pkg != "gears" || err != nil {
		t.Errorf("the header is of package %q, with the error %v (-want +got):\n%s", pkg, err, diff)
	}
}

func TestNames(t *testing.T) {
	for text, want := range map[string][4]string{ // the results of Name, TypeName, ValueName and StringOf
		"corev1.Pod":         {"Pod", "Pod", "Pod", ""},
		"*queue.Typed[K, V]": {"", "Typed", "", ""},
		"pod.GetLabels()":    {"", "", "GetLabels", ""},
		"`a`":                {"", "", "", "a"},
		"'a'":                {},
	} {
		e, err := parser.ParseExpr(text)
		if err != nil {
			t.Fatal(err)
		}
		if got := [4]string{Name(e), TypeName(e), ValueName(e), StringOf(e)}; got != want {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}
