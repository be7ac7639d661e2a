package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

// module has the package heavy, which stands for Kubernetes, and packages with each kind of test.
var module = map[string]string{
	"go.mod":         "module m.example\n\ngo 1.24\n",
	"heavy/heavy.go": "package heavy\n",
	"host/host.go":   "package host\n",

	"a/a.go":           "package a\n\nimport _ \"m.example/heavy\"\n\nconst private = \"a\"\n",
	"a/testdata/a.txt": "a",
	"a/export_test.go": "package a\n\nconst Private = private\n",
	"a/a_test.go": `package a

import ("flag"; "os"; "testing")

var update = flag.Bool("update", false, "")

func TestReadsItsFolder(t *testing.T) {
	t.Parallel()
	if text, err := os.ReadFile("testdata/a.txt"); string(text) != private || *update {
		t.Fatal(err)
	}
}
`,
	"a/child_test.go": `package a

import ("os"; "os/exec"; "strings"; "testing")

func TestStartsAChild(t *testing.T) {
	out, err := exec.Command(os.Args[0], "-test.v", "-test.run=^TestReadsItsFolder$").CombinedOutput()
	if err != nil || !strings.Contains(string(out), "PASS: Test_a/TestReadsItsFolder") || strings.Contains(string(out), "Test_b") {
		t.Fatalf("%v: %s", err, out)
	}
}
`,
	"a/example_test.go": `package a_test

import ("fmt"; "testing")

func Example() {
	fmt.Println("one\n  two")
	// Output:
	// one
	//   two
}

func Example_wrong() {
	fmt.Println("found")
	// Output: expected
}

func FuzzIt(f *testing.F) { f.Fuzz(func(*testing.T, int) {}) }
`,
	"a/testdata/fuzz/FuzzIt/saved": "go test fuzz v1\nint(1)\n",
	"a/bench_test.go":              "package a\n\nimport \"testing\"\n\nfunc TestMain(m *testing.M) { m.Run() }\n",

	"b/b.go":            "package b\n",
	"b/internal/d/d.go": "package d\n",
	"b/b_test.go": `package b_test

import ("flag"; "testing"; _ "m.example/a"; _ "m.example/b/internal/d")

var update = flag.Bool("update", true, "")

func TestFails(t *testing.T) { t.Error("planted", *update) }

func TestAtNight(t *testing.T) {
	t.Run("left", func(*testing.T) {})
	t.Run("kept", func(t *testing.T) { t.Log("skips", flag.Lookup("test.skip").Value) })
}
`,
	"a/external_test.go": "package a_test\n\nimport (\"testing\"; \"m.example/a\")\n\nfunc TestExternal(t *testing.T) { _ = a.Private }\n",

	"light/hidden.go":           "package light\n\nimport _ \"m.example/heavy\"\n",
	"light/light_test.go":       "package light\n\nimport \"testing\"\n\nfunc TestLight(t *testing.T) {}\n",
	"own/own_test.go":           heavyTest("own", "func TestMain(m *testing.M) { os.Exit(m.Run()) }"),
	"starts/starts_test.go":     heavyTest("starts", "func TestStarts(t *testing.T) { _, _ = os.Executable() }"),
	"b/internal/c/deep_test.go": heavyTest("c", "func TestDeep(t *testing.T) { _ = os.Stdin }"),
}

func heavyTest(name, function string) string {
	return "package " + name + "\n\nimport (\"os\"; \"testing\"; _ \"m.example/heavy\")\n\n" + function + "\n"
}

func TestABundleRunsEveryTestOfItsMembers(t *testing.T) {
	root, files := t.TempDir(), fstest.MapFS{}
	for name, text := range module {
		files[name] = &fstest.MapFile{Data: []byte(text)}
	}
	if err := os.CopyFS(root, files); err != nil {
		t.Fatal(err)
	}
	args, err := bundle(root, filepath.Join(root, ".cache"), []rule{{"m.example/heavy", "host"}}, []string{"light/hidden.go"})
	if err != nil {
		t.Fatal(err)
	}
	want := []string{"./b/internal/c", "./host", "./light", "./own", "./starts"}
	if got := slices.Sorted(slices.Values(args[1:])); !slices.Equal(got, want) {
		t.Errorf("expected the test binaries %v, found %v", want, got)
	}

	const skipped = "^Test_/^TestAtNight$/^left$|^Test_b$/^TestAtNight$/^other$"
	test := exec.Command("go", "test", "-vet=off", "-v", "-skip=^Test_/^TestLight$|"+skipped, args[0], "./host")
	test.Dir = root
	out, err := test.CombinedOutput()
	if err == nil {
		t.Error("expected the failing test to fail the bundle")
	}
	for _, line := range []string{
		"--- PASS: Test_a/TestReadsItsFolder", "--- PASS: Test_a/TestExternal", "--- PASS: Test_a/TestStartsAChild",
		"--- PASS: FuzzIt/saved", "--- PASS: Example_a_ ", "--- FAIL: Example_a__wrong",
		"--- FAIL: Test_b/TestFails", " b_test.go:7: planted true",
		"--- PASS: Test_b/TestAtNight/kept", ": skips " + skipped + "\n",
	} {
		if !strings.Contains(string(out), line) {
			t.Errorf("expected %q, found\n%s", line, out)
		}
	}
	if strings.Contains(string(out), "TestAtNight/left") {
		t.Errorf("expected -skip to leave out a subtest, found\n%s", out)
	}
}
