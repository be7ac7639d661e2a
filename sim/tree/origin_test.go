package tree

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/operator/revision"
	"github.com/vmreplay/vmreplay/sim/testfiles"
)

const revisedCode = `package ctl

import (
	"embed"
	"fmt"
	"os"

	"lib.example"
	"tiny.example/gone"
)

//go:embed text
var text embed.FS

var added string

func First() string { return fmt.Sprint(gone.Name, ",", lib.Name, added) }

func Second() string {
	all, _ := text.ReadDir("text")
	a, _ := text.ReadFile("text/a")
	return fmt.Sprint(len(all), string(a))
}

func Third() string {
	read, _ := os.ReadFile("settings")
	return string(read)
}
`

// committed commits a folder, and returns a function that copies that revision.
func committed(t *testing.T, dir string) func() *revision.Copy {
	t.Helper()
	for _, command := range []string{"init", "add .", "-c user.name=test -c user.email=test@example.com -c commit.gpgsign=false commit -m base"} {
		if out, err := revision.Command(t.Context(), dir, strings.Fields(command)...).CombinedOutput(); err != nil {
			t.Fatalf("git %s: %v\n%s", command, err, out)
		}
	}
	return func() *revision.Copy {
		r, err := revision.Open(t.Context(), dir)
		if err != nil {
			t.Fatal(err)
		}
		files, err := r.Copy(t.Context(), revision.Revision{Commit: "HEAD"})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(files.Remove)
		return files
	}
}

func TestACopyIsCompiledAtItsOrigin(t *testing.T) {
	const requires = tinyMod + "require lib.example v1.0.0\n"
	for _, test := range []struct {
		name, lib string
		files     map[string]string
		inCopy    bool
	}{
		{name: "replacement", lib: "lib", files: map[string]string{"go.mod": requires + "replace lib.example => ./lib\n", "lib/go.mod": libMod}},
		{name: "vendor", lib: "vendor/lib.example", files: map[string]string{"go.mod": requires, "vendor/modules.txt": "# lib.example v1.0.0\n## explicit; go 1.22\nlib.example\n"}},
		{name: "workspace", lib: "lib", files: map[string]string{"go.work": "go 1.22\nuse .\nuse ./lib\n", "lib/go.mod": libMod}},
		{name: "code that asks for its path", lib: "lib", inCopy: true, files: map[string]string{
			"go.mod": requires + "replace lib.example => ./lib\n", "lib/go.mod": libMod,
			"ctl/here.go": "package ctl\nimport \"runtime\"\nvar _, here, _, _ = runtime.Caller(0)\n",
		}},
	} {
		t.Run(test.name, func(t *testing.T) {
			c, tools := tiny(t), t.TempDir()
			dir, log := c.Tree.Dir, filepath.Join(tools, "log")
			write := func(files map[string]string) {
				for name, text := range files {
					testfiles.Write(t, filepath.Join(dir, name), text)
				}
			}
			write(test.files)
			write(map[string]string{
				"ctl/ctl.go": revisedCode, "ctl/text/a": "old", "ctl/settings": "old",
				"gone/gone.go": "package gone\nconst Name = `old`\n", test.lib + "/lib.go": "package lib\nconst Name = `old`\n",
			})
			newCopy := committed(t, dir)
			write(map[string]string{
				"go.mod": tinyMod, "go.work": "go 1.22\nuse .\n", test.lib + "/lib.go": "package lib\nconst Name = `new`\n",
				"ctl/ctl.go": tinyCode, "ctl/new.go": "package ctl\nfunc init() { added = `new` }\n", "ctl/new_test.go": ownTests,
				"ctl/text/a": "new", "ctl/text/b": "new", "ctl/text/more/c": "new", "ctl/settings": "new",
			})
			if err := os.RemoveAll(filepath.Join(dir, "gone")); err != nil {
				t.Fatal(err)
			}
			testfiles.Write(t, filepath.Join(tools, "run"), "case $1 in */link) pwd -P >'"+log+"';; esac\nexec \"$@\"\n")
			c.Patches, c.Tree.Flags = "", []string{"-toolexec=sh " + quoteFlag(filepath.Join(tools, "run"))}
			for i := range 2 {
				files := newCopy()
				c.Tree.Dir = files.Dir
				s := open(t, c)
				if err := s.Build(s.Sets[:1]); err != nil {
					t.Fatal(err)
				}
				if got, want := reportedBy(t, s, s.Sets[0].Name), "old,old 1old old"; got != want {
					t.Errorf("the copy reports %q, want %q", got, want)
				}
				if where, err := os.ReadFile(log); err != nil || strings.HasPrefix(string(where), files.Dir) != test.inCopy {
					t.Errorf("linked in %s (%v); want it in the copy: %v", where, err, test.inCopy)
				}
				if want := i == 0 || test.inCopy; (s.Built > 0) != want {
					t.Errorf("copy %d: %d builds; want a build: %v", i+1, s.Built, want)
				}
			}
		})
	}
}

func TestEachRevisionKeepsItsListing(t *testing.T) {
	cache := t.TempDir()
	head := listedTree(t, cache, nil)
	editLongAgo(t, head, map[string]string{
		"go.mod": tinyMod + "require lib.example v1.0.0\nreplace lib.example => ./local\n", "local/go.mod": libMod, "local/lib.go": "package lib\n",
		"cmd/local.go": "package main\nimport _ \"lib.example\"\n",
	})
	newCopy := committed(t, head.Dir)
	editLongAgo(t, head, map[string]string{"local/new.go": "package lib\n"})
	mustList(t, head)
	for i := range 2 {
		base := &Tree{Dir: newCopy().Dir, Package: head.Package, cacheDir: cache}
		editLongAgo(t, base, nil)
		if _, isCached := listFromCache(base); isCached != (i > 0) {
			t.Errorf("copy %d: cached is %v", i+1, isCached)
		}
		for _, p := range mustList(t, base) {
			if !p.Standard && (!strings.HasPrefix(p.Dir, base.Dir) || !strings.HasPrefix(p.source().GoMod, base.Dir)) {
				t.Errorf("%s is in %s with %s, want both in %s", p.ImportPath, p.Dir, p.source().GoMod, base.Dir)
			}
		}
	}
	if _, isCached := listFromCache(head); !isCached {
		t.Error("the working tree has lost its listing")
	}
}

func TestRevisionsShareUnchangedPackages(t *testing.T) {
	c, tools := tiny(t), t.TempDir()
	dir, log := c.Tree.Dir, filepath.Join(tools, "log")
	testfiles.Write(t, filepath.Join(dir, "same/same.go"), "// Code generated by a test. DO NOT EDIT.\n\npackage same\nconst Unique = `"+dir+"`\n")
	testfiles.Write(t, filepath.Join(dir, "ctl/same.go"), "package ctl\nimport _ \"tiny.example/same\"\n")
	base := committed(t, dir)()
	testfiles.Write(t, filepath.Join(dir, "ctl/new.go"), "package ctl\n")
	testfiles.Write(t, filepath.Join(tools, "run"), "echo \"$TOOLEXEC_IMPORTPATH\" >>'"+log+"'\nexec \"$@\"\n")
	c.Patches, c.Tree.Flags = "", []string{"-toolexec=sh " + quoteFlag(filepath.Join(tools, "run"))}
	for _, c.Tree.Dir = range []string{dir, base.Dir} {
		s := open(t, c)
		if err := s.Build(s.Sets[:1]); err != nil || s.Built != 1 {
			t.Fatalf("%s: %d builds, error: %v", c.Tree.Dir, s.Built, err)
		}
	}
	if compiled, _ := os.ReadFile(log); strings.Count(string(compiled), "tiny.example/same\n") != 1 {
		t.Errorf("want one compilation of the unchanged package, got:\n%s", compiled)
	}
}
