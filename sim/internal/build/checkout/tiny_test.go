package checkout

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// The tests build a tiny module without dependencies, because they test how a tree is built and not
// what it contains.
const (
	tinyMod = "module tiny.example\n\ngo 1.22\n"

	tinyCode = `package ctl

// First says what is done first.
func First() string {
	return "nothing"
}

// Second says what is done then.
func Second() string {
	return "nothing"
}

// Third says what is done in the end.
func Third() string {
	return "nothing"
}
`

	tinyBinding = `package ctl

import (
	"context"
	"testing"

	"github.com/vmreplay/vmreplay/sim/lockstep"
)

func TestBinding(t *testing.T) {
	lockstep.Serve(t, map[string]lockstep.Program{"p": func(ctx context.Context, env *lockstep.Env) error {
		env.Note("tiny", First(), Second(), Third())
		<-ctx.Done()
		return nil
	}})
}
`

	firstPatch = `diff --git a/ctl/ctl.go b/ctl/ctl.go
--- a/ctl/ctl.go
+++ b/ctl/ctl.go
@@ -2,7 +2,7 @@ package ctl
 
 // First says what is done first.
 func First() string {
-	return "nothing"
+	return "first"
 }
 
 // Second says what is done then.
`

	secondPatch = `diff --git a/ctl/ctl.go b/ctl/ctl.go
--- a/ctl/ctl.go
+++ b/ctl/ctl.go
@@ -7,7 +7,7 @@ func First() string {
 
 // Second says what is done then.
 func Second() string {
-	return "nothing"
+	return "second"
 }
 
 // Third says what is done in the end.
`
)

// ownTests are the package's own tests, which must not run.
const ownTests = `package ctl

import "testing"

func TestMain(*testing.M) { panic("the package's own TestMain runs") }
`

// tiny returns a Config for the tiny module with two patches, in paths that contain spaces.
func tiny(t *testing.T) Config {
	t.Helper()
	tree := testfiles.New(t, map[string]string{
		"a tree/go.mod":                    tinyMod,
		"a tree/ctl/ctl.go":                tinyCode,
		"a tree/ctl/own_test.go":           ownTests,
		"my binding/tiny_test.go.txt":      tinyBinding,
		"the patches/0001-say-first.diff":  firstPatch,
		"the patches/0002-say-second.diff": secondPatch,
	})
	return Config{
		Tree:    Tree{Dir: filepath.Join(tree, "a tree"), Package: "./ctl"},
		Binding: filepath.Join(tree, "my binding/tiny_test.go.txt"),
		Patches: filepath.Join(tree, "the patches/*.diff"),
		Cache:   t.TempDir(),
	}
}

// withWebappModules writes a module with the given files, and returns its directory. It requires the modules of
// fixtures/examples/webapp, which other tests compile anyway. more is added to its go.mod.
func withWebappModules(t *testing.T, more string, files map[string]string) string {
	t.Helper()
	if testing.Short() {
		t.Skip("compiles client-go again")
	}
	dir := testfiles.New(t, files)
	for name, end := range map[string]string{"go.mod": more, "go.sum": ""} {
		text, err := os.ReadFile("../../../../fixtures/examples/webapp/" + name)
		if err != nil {
			t.Fatal(err)
		}
		testfiles.Write(t, filepath.Join(dir, name), string(text)+end)
	}
	return dir
}

func open(t *testing.T, c Config) *Subject {
	t.Helper()
	s, err := Open(c)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.Close)
	return s
}
