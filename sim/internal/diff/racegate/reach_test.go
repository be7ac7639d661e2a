package racegate

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/operator/revision"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/packages"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

func TestWhichFilesReachASuite(t *testing.T) {
	root := filepath.Join(userfile.RealPath(t.TempDir()), "vendor/checkout") // that name must not make the files vendored
	writeFiles(t, root, map[string]string{
		"op/go.mod":                   "module example.com/op\n",
		"op/controller/suite_test.go": "package c\nimport \"example.com/op/docs\"\nvar crds, verbs = filepath.Join(\"..\", \"config\", \"crd\"), \"*\"\n",
		"lib/go.mod":                  "module lib\n",
		"op/api/types.go":             "package api\nconst chart = \"../../chart*/values.yaml\"\n",
	})
	in := func(name string) string { return filepath.Join(root, name) }
	listed := launch.ListedSuite{Dir: in("op/controller"), Linked: []string{"", in("op/controller"), in("op/api"), in("op/vendor/lib")}}
	edited := []revision.Span{{First: 1, Last: 1}}
	for name, want := range map[string]bool{
		"op/api/types.go":               true,
		"op/api/only_comments.go":       false,
		"op/api/types_test.go":          false,
		"op/api/embedded/pod.yaml":      true,
		"op/cmd/main.go":                false,
		"op/controller/a_test.go":       true,
		"op/controller/testdata/a/a.go": true,
		"lib/lib.go":                    true,
		"op/vendor/lib/lib.go":          true,
		"op/config/crd/pass.yaml":       true,
		"charts/values.yaml":            true,
		"op/extra/crd.yaml":             true,
		"op/go.mod":                     true,
		"vmreplay.yaml":                 true,
		"other/go.mod":                  false,
		"op/docs/index.md":              false,
		"README.md":                     false,
	} {
		c := &change{repository: &revision.Repository{Root: root}, files: []string{in(name)}, lines: revision.Lines{in("op/api/types.go"): edited, in("op/cmd/main.go"): edited, in("lib/lib.go"): edited}}
		if got := len(c.filesReaching(listed, []string{"CRDS=../extra"})) > 0; got != want {
			t.Errorf("%s: expected %v, found %v", name, want, got)
		}
	}
}

// writeFiles removes a file whose text is "", and makes a link for a text that begins with "-> ".
func writeFiles(t *testing.T, root string, files map[string]string) {
	t.Helper()
	for name, text := range files {
		path := filepath.Join(root, name)
		testfiles.Write(t, path+".new", text)
		os.Remove(path)
		err := os.Rename(path+".new", path)
		if target, isLink := strings.CutPrefix(text, "-> "); isLink {
			os.Remove(path)
			err = os.Symlink(target, path)
		} else if text == "" {
			err = os.Remove(path)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}

// committedFiles makes a repository the working directory.
func committedFiles(t *testing.T, files map[string]string) (root string) {
	t.Helper()
	root = userfile.RealPath(t.TempDir())
	writeFiles(t, root, files)
	for _, args := range []string{"init --quiet", "add .", "-c user.name=me -c user.email=me@example.com -c commit.gpgsign=false commit --quiet -m base"} {
		if out, err := revision.Command(t.Context(), root, strings.Fields(args)...).CombinedOutput(); err != nil {
			t.Fatalf("git %s: %v\n%s", args, err, out)
		}
	}
	t.Chdir(root)
	return root
}

// withEdit calls check with the change that replaces a text in one of the committed files, or adds a file.
func withEdit(t *testing.T, root string, committed map[string]string, name, old, replacement string, check func(*change)) {
	t.Helper()
	if !strings.Contains(committed[name], old) {
		t.Fatalf("%s: expected the text %q", name, old)
	}
	writeFiles(t, root, map[string]string{name: strings.Replace(committed[name], old, replacement, 1)})
	defer writeFiles(t, root, map[string]string{name: committed[name]})
	c, err := openChange(t.Context(), "HEAD")
	if err != nil {
		t.Fatal(err)
	}
	defer c.base.Remove()
	check(c)
}

const apiCode = "package api\n\n// A Size is small.\ntype Size struct {\n\t// +minimum=1\n\tCount int `json:\"count\"`\n}\n\n" +
	"type cache struct{ hits int }\n\nfunc Most() int { return 10 }\n"

func TestWhichInputsDifferFromTheBase(t *testing.T) {
	files := map[string]string{
		".gitignore": "/made\n", "made/crd.yaml": "made", "made/settings": "-> ../config/v2", "README.md": "words", "Makefile": "all:",
		"api/types.go": apiCode, "hack/main.go": "package main\n\nfunc main() { print(1) }\n",
		"config/v1/a.yaml": "one", "config/v2/a.yaml": "two", "config/current": "-> v1", "suite/data": "-> ../config/current",
	}
	root := committedFiles(t, files)
	const ofLinks, ofGenerated = "osuite/data osuite/data/a.yaml", "omade/crd.yaml osuite/data/a.yaml"
	for _, c := range []struct{ name, log, file, old, replacement, want, doubt string }{
		{"a file behind links", ofLinks, "config/v1/a.yaml", "one", "new", "config/v1/a.yaml", ""},
		{"a link to another folder", ofLinks, "config/current", "v1", "v2", "config/current", ""},
		{"a new entry of a listed folder", ofLinks, "config/v1/more/b.yaml", "", "new", "config/v1/more/b.yaml", ""},
		{"a removed file", "ssuite/data/a.yaml", "config/v1/a.yaml", "one", "", "config/v1/a.yaml", ""},
		{"a parent behind a link", "osuite/data/../v2/a.yaml", "config/v2/a.yaml", "two", "new", "config/v2/a.yaml", ""},
		{"a file below a root", "rconfig", "config/v2/a.yaml", "two", "new", "config/v2/a.yaml", ""},
		{"an entry that is only listed", "osuite/data", "config/v1/a.yaml", "one", "new", "", ""},
		{"an unread file", ofLinks, "config/v2/a.yaml", "two", "new", "", ""},
		{"a document that is read", "oREADME.md", "README.md", "words", "new", "README.md", ""},
		{"a program", "uprogram", "config/v2/a.yaml", "two", "new", "config/v2/a.yaml", ""},
		{"a program and a document", "uprogram", "README.md", "words", "new", "", ""},
		{"an ignored link", "omade/settings/a.yaml", "config/v2/a.yaml", "two", "new", "config/v2/a.yaml", "through the link made/settings"},
		{"a marker", ofGenerated, "api/types.go", "minimum=1", "minimum=2", "made/crd.yaml", "from the changed api/types.go"},
		{"a field", ofGenerated, "api/types.go", "Count int", "Count uint", "made/crd.yaml", "from the changed api/types.go"},
		{"a generator", ofGenerated, "hack/main.go", "1", "2", "made/crd.yaml", "from the changed hack/main.go"},
		{"a makefile", ofGenerated, "Makefile", "all", "new", "made/crd.yaml", "from the changed Makefile"},
		{"a function", ofGenerated, "api/types.go", "10", "20", "", ""},
		{"a new function", ofGenerated, "api/types.go", "func Most", "// least is new.\nfunc least() {}\n\nfunc Most", "", ""},
		{"a private struct", ofGenerated, "api/types.go", "hits", "hits, misses", "", ""},
		{"a comment", ofGenerated, "api/types.go", "small", "large", "", ""},
		{"a document", ofGenerated, "README.md", "words", "new", "", ""},
		{"data beside a generated file", ofGenerated, "config/v1/a.yaml", "one", "new", "config/v1/a.yaml", ""},
		{"an ignored folder that is only listed", "omade", "api/types.go", "minimum=1", "minimum=2", "", ""},
	} {
		withEdit(t, root, files, c.file, c.old, c.replacement, func(changed *change) {
			log := ""
			for entry := range strings.FieldsSeq(c.log) {
				log += entry[:1] + root + "/" + entry[1:] + wire.InputEnd
			}
			r := changed.parseInputs(log).compare(changed.files, changed.generatorSources(nil), nil)
			got := strings.ReplaceAll(strings.Join(r.files, " "), root+"/", "")
			if got != c.want || !strings.Contains(r.doubt, c.doubt) || (r.doubt == "") != (c.doubt == "") {
				t.Errorf("%s: expected %q and the doubt %q, found %q and %q", c.name, c.want, c.doubt, got, r.doubt)
			}
		})
	}
}

func TestIgnoredFilesThatABuildHas(t *testing.T) {
	files := map[string]string{
		".gitignore": "zz_*\n", "api/zz_copy.go": "package api\n", "api/crds/zz_crd.yaml": "made", "api/zz_unused.txt": "made",
		"api/embed.go": "package api\n\nimport \"embed\"\n\n//go:embed all:crds\nvar crds embed.FS\n",
	}
	root := committedFiles(t, files)
	withEdit(t, root, files, "new", "", "new", func(c *change) {
		want := []string{root + "/api/zz_copy.go", root + "/api/crds/zz_crd.yaml"}
		if got := c.ignoredInBuild([]string{root + "/api"}); !slices.Equal(got, want) {
			t.Errorf("expected %q, found %q", want, got)
		}
	})
}

func TestWhichEditsChangeACommand(t *testing.T) {
	files := map[string]string{
		"Makefile": "include make/*.mk\nLINTER ?= v1\nMODE := safe\nREAD = one\nexport LEVEL = 1\n\ndefine run\n./hack/run.sh $(1)\nendef\n\n" +
			".PHONY: test lint\ntest: tools ## Runs the tests.\n\tSPEED=$(MODE) \\\n\t  $(call run,./api/...)\n\nlint:\n\t./hack/lint.sh $(LINTER)\n",
		"make/tools.mk": "SERVER = 1.36\nSIGNER = v1\ntools:\n\tget $(SERVER)\n",
		"hack/run.sh":   ". \"$ROOT/hack/settings.env\"\ngo test \"$@\"\n", "hack/settings.env": "A=1", "hack/lint.sh": "lint",
		"Taskfile.yml": "tasks", "api/crd.yaml": "one", "sub/Makefile": "all:\n\tgo test\n",
	}
	root := committedFiles(t, files)
	for _, c := range []struct {
		command, file, old string
		want               bool
	}{
		{"make test", "Makefile", "SPEED", true},
		{"make test", "Makefile", "safe", true},
		{"make test", "Makefile", "LEVEL", true},
		{"make test", "Makefile", "one", true},
		{"make test", "make/tools.mk", "1.36", true},
		{"make test", "hack/run.sh", "go test", true},
		{"make test", "hack/settings.env", "1", true},
		{"make test", "Makefile", "v1", false},
		{"make test", "Makefile", "Runs", false},
		{"make test", "make/tools.mk", "v1", false},
		{"make test", "hack/lint.sh", "lint", false},
		{"make test", "api/crd.yaml", "one", false},
		{"make test", "Taskfile.yml", "tasks", false},
		{"make -C sub", "sub/Makefile", "go test", true},
		{"task test", "Taskfile.yml", "tasks", true},
		{"sh " + root + "/hack/run.sh", "hack/settings.env", "1", true},
		{"go test ./...", "Makefile", "SPEED", false},
	} {
		withEdit(t, root, files, c.file, c.old, "edited", func(changed *change) {
			if got := changed.changedRecipe(strings.Fields(c.command), root, []string{"READ"}); (got != "") != c.want {
				t.Errorf("%+v: found %q", c, got)
			}
		})
	}
}

func TestAnEditOfOneSpecInAnOrdinaryFile(t *testing.T) {
	const header = "package p\n\nimport . \"github.com/onsi/ginkgo/v2\"\n\n"
	const pantry = "Describe(\"A pantry\", func() {\n\tIt(\"stores fruit\", func() { store(\"pear\") })\n\tIt(\"stores bread\", func() { store(\"loaf\") })\n})"
	files := map[string]string{
		"go.mod":              "module example.com/op\n",
		"main.go":             "package main\n\nimport _ \"example.com/op/shared\"\n\nfunc main() {}\n",
		"suite/suite_test.go": header + "func TestSpecs(t *testing.T) { shared.Declare(); RunSpecs(t, \"all\") }\n",
		"suite/specs.go":      header + "var _ = " + pantry + "\n",
		"shared/specs.go":     header + "func Declare() { " + strings.ReplaceAll(pantry, "stores", "shares") + " }\n",
	}
	root := committedFiles(t, files)
	s := &suite.BuiltSuite{Dir: root + "/suite", Module: suite.ModuleOf(root)}
	listing := launch.SuiteListing{Suites: []launch.ListedSuite{{Dir: s.Dir, Linked: []string{s.Dir, root + "/shared"}}}}
	for _, file := range []string{"suite/specs.go", "shared/specs.go"} {
		withEdit(t, root, files, file, "pear", "plum", func(c *change) {
			r, err := (&gate{change: c, listed: listing}).reachOf(t.Context(), s)
			if err != nil || r == nil || r.sharedInput != "" || r.functions != nil || r.edits.ChangesSetUp {
				t.Fatalf("%s: expected only an edited spec, found %+v, %v", file, r, err)
			}
			for _, place := range []string{"suite/specs.go:6", "suite/specs.go:7", "shared/specs.go:6", "shared/specs.go:7"} {
				if got := isEdited(wire.Test{Kind: wire.Spec, Place: root + "/" + place}, s.Module, r.edits); got != (place == file+":6") {
					t.Errorf("after an edit of %s:6, found that the spec at %s is edited: %v", file, place, got)
				}
			}
		})
	}
}

func TestWhichEndToEndTestsLeaveNoVerdict(t *testing.T) {
	root := userfile.RealPath(testfiles.New(t, map[string]string{
		"go.mod": "module example.com/op\n", "e2e/a_test.go": "package e2e\n", "e2e/tagged_test.go": "//go:build e2e\n\npackage e2e\n", "unit/a_test.go": "package unit\n",
	}))
	for name, c := range map[string]struct {
		pattern, file string
		usesEnvtest   bool
		settings      packages.ProjectSettings
		want          bool
	}{
		"all else is simulated":   {"./...", "e2e/a_test.go", false, packages.ProjectSettings{}, true},
		"the project lists it":    {"./...", "e2e/a_test.go", true, packages.ProjectSettings{Simulate: []string{root + "/..."}}, true},
		"only suites are":         {"./...", "e2e/a_test.go", true, packages.ProjectSettings{}, false},
		"it is never simulated":   {"./...", "e2e/a_test.go", false, packages.ProjectSettings{RealEnvtest: []string{root + "/e2e"}}, false},
		"it needs a tag":          {"./...", "e2e/tagged_test.go", false, packages.ProjectSettings{}, false},
		"no pattern has it":       {"./store/...", "e2e/a_test.go", false, packages.ProjectSettings{}, false},
		"it is no end-to-end one": {"./...", "unit/a_test.go", false, packages.ProjectSettings{}, false},
	} {
		built := &suite.BuiltSuite{Dir: root + "/store"}
		built.NoCluster = !c.usesEnvtest
		scope := newRequestedScope([]string{c.pattern}, root, c.settings, []*suite.BuiltSuite{built})
		if got := scope.losesAsEndToEnd(filepath.Join(root, c.file)); got != c.want {
			t.Errorf("%s: expected %v, found %v", name, c.want, got)
		}
	}
}
