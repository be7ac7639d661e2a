package checkout

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// keyOfAll returns the cache key of the binary with all patches, without building it.
func keyOfAll(t *testing.T, c Config) string {
	t.Helper()
	s := open(t, c)
	all, err := s.Set(All)
	if err != nil {
		t.Fatal(err)
	}
	changes, err := s.changesOf(all)
	if err != nil {
		t.Fatal(err)
	}
	key, err := s.binaries.Key(changes)
	if err != nil {
		t.Fatal(err)
	}
	return key
}

// The key changes with each file that the build reads, wherever it is, and with no other file.
func TestKeyFollowsTheFilesOfTheBuild(t *testing.T) {
	imports := func(path string) string { return "package ctl\n\nimport _ \"" + path + "\"\n" }
	const (
		requiresLib = tinyMod + "\nrequire lib.example v1.0.0\n"
		embeds      = "\n//go:embed text\nvar text embed.FS\n"
		addsImport  = "--- /dev/null\n+++ b/ctl/new.go\n@@ -0,0 +1,2 @@\n+package ctl\n+import _ \"tiny.example/other\"\n"
	)
	for _, test := range []struct {
		name         string
		files, links map[string]string
		edited       []string // each of these is an input
		unread       []string
	}{
		{name: "the package", files: map[string]string{"a tree/ctl/a.s": "", "a tree/ctl/a.h": ""},
			edited: []string{"a tree/ctl/ctl.go", "a tree/ctl/a.s", "a tree/ctl/a.h", "a tree/go.mod"},
			unread: []string{"a tree/ctl/own_test.go", "a tree/other/other.go", "a tree/ctl/README.md"}},
		{name: "a linked file", files: map[string]string{"x.go": "package ctl\n"}, links: map[string]string{"a tree/ctl/x.go": "x.go"}, edited: []string{"x.go"}},
		{name: "a linked package", files: map[string]string{"a tree/ctl/x.go": imports("tiny.example/lib")}, links: map[string]string{"a tree/lib": "lib"}, edited: []string{"lib/lib.go"}},
		{name: "a replacement behind a link",
			files: map[string]string{"a tree/go.mod": requiresLib + "replace lib.example => ../link\n", "lib/go.mod": libMod, "a tree/ctl/x.go": imports("lib.example")},
			links: map[string]string{"link": "lib"}, edited: []string{"lib/lib.go", "lib/go.mod"}},
		{name: "a replacement in a workspace",
			files: map[string]string{
				"go.work": "go 1.22\nuse \"./a tree\"\nreplace lib.example => ./lib\n", "a tree/go.mod": requiresLib, "lib/go.mod": libMod, "a tree/ctl/x.go": imports("lib.example"),
			},
			edited: []string{"lib/lib.go", "go.work"}},
		{name: "vendored code",
			files: map[string]string{
				"a tree/go.mod": requiresLib, "a tree/vendor/modules.txt": "# lib.example v1.0.0\n## explicit; go 1.22\nlib.example\n",
				"a tree/vendor/lib.example/lib.go": "package lib\n", "a tree/ctl/x.go": imports("lib.example"),
			},
			edited: []string{"a tree/vendor/lib.example/lib.go", "a tree/vendor/modules.txt"}},
		{name: "embedded files", files: map[string]string{"a tree/ctl/x.go": "package ctl\nimport \"embed\"\n" + embeds, "a tree/ctl/text/a.bundle": ""},
			edited: []string{"a tree/ctl/text/a.bundle", "a tree/ctl/text/new"}},
		{name: "what only the binding needs",
			files: map[string]string{
				"my binding/tiny_test.go.txt": strings.Replace(tinyBinding, `"testing"`, `"testing"; "embed"; _ "tiny.example/other"`, 1) + embeds, "a tree/ctl/text/a": "",
			},
			edited: []string{"a tree/other/other.go", "a tree/ctl/text/a"}},
		{name: "what only a patch needs", files: map[string]string{"the patches/0003-import.diff": addsImport}, edited: []string{"a tree/other/other.go"}},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			c := tiny(t)
			at := func(name string) string { return filepath.Join(filepath.Dir(c.Tree.Dir), name) }
			testfiles.Write(t, at("lib/lib.go"), "package lib\n")
			testfiles.Write(t, at("a tree/other/other.go"), "package other\n")
			for name, text := range test.files {
				testfiles.Write(t, at(name), text)
			}
			for name, target := range test.links {
				symlink(t, at(target), at(name))
			}
			key := keyOfAll(t, c)
			edit := func(names ...string) (changesKey bool) {
				for _, name := range names {
					text, _ := os.ReadFile(at(name))
					testfiles.Write(t, at(name), string(text)+"\n")
				}
				before := key
				key = keyOfAll(t, c)
				return key != before
			}
			for _, name := range test.edited {
				if !edit(name) {
					t.Errorf("an edit of %s keeps the key", name)
				}
			}
			if test.unread != nil && edit(test.unread...) {
				t.Errorf("an edit of %v changes the key", test.unread)
			}
		})
	}
}

// The key changes with the inputs that are not files of the tree, and with a new file of the package.
func TestKeyFollowsPatchesBindingAndFlags(t *testing.T) {
	c := tiny(t)
	key := keyOfAll(t, c)
	for _, step := range []struct {
		name   string
		change func()
	}{
		{"a new file", func() { testfiles.Write(t, filepath.Join(c.Tree.Dir, "ctl/more.go"), "package ctl\n") }},
		{"an edit of a patch", func() {
			testfiles.Write(t, filepath.Join(filepath.Dir(c.Patches), "0002-say-second.diff"), strings.Replace(secondPatch, `"second"`, `"later"`, 1))
		}},
		{"an edit of the binding", func() { testfiles.Write(t, c.Binding, tinyBinding+"\nvar _ = 1\n") }},
		{"a build flag", func() { c.Tree.Flags = []string{"-tags=special"} }},
	} {
		before := key
		step.change()
		if key = keyOfAll(t, c); key == before {
			t.Errorf("%s keeps the key", step.name)
		}
	}
}

func TestKeyDoesNotDependOnTheLocation(t *testing.T) {
	if first, second := keyOfAll(t, tiny(t)), keyOfAll(t, tiny(t)); first != second {
		t.Errorf("two checkouts of one tree have the keys %s and %s", first, second)
	}
}

func TestKeyCoversTheCCompiler(t *testing.T) {
	c := tiny(t)
	keys := func() (key, fingerprint string) {
		s := open(t, c)
		fingerprint, err := s.Fingerprint()
		if err != nil {
			t.Fatal(err)
		}
		return s.Source(), fingerprint
	}
	key, fingerprint := keys()
	for _, name := range []string{"CGO_CPPFLAGS", "CGO_CXXFLAGS", "CGO_FFLAGS", "CXX", "FC", "CC"} {
		t.Setenv(name, "cc -DOTHER")
		before := key
		var now string
		if key, now = keys(); key == before || now != fingerprint {
			t.Errorf("another %s must change the cache key, and not the fingerprint", name)
		}
	}
}
