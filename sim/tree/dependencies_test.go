package tree

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/testfiles"
)

// The hook fits the controller-runtime that vmreplay is built with and moves no line. A release that it does
// not fit is left alone.
func TestCacheReadsEdit(t *testing.T) {
	text, err := os.ReadFile(filepath.Join(strings.TrimSpace(goOutput(t, ".", "list", "-m", "-f", "{{.Dir}}", cacheReadsEdit.module)), cacheReadsEdit.file))
	if err != nil {
		t.Fatal(err)
	}
	original := string(text)
	if edited, fits := cacheReadsEdit.apply(original); !fits || edited == original || strings.Count(edited, "\n") != strings.Count(original, "\n") {
		t.Errorf("want an edit that keeps the lines, got %v:\n%s", fits, edited)
	}
	if _, fits := cacheReadsEdit.apply(strings.ReplaceAll(original, "listOpts", "options")); fits {
		t.Error("the edit fits a file without one of its parts")
	}
}

// A release that has the extended lines, but not the names that the edit uses, is built as it is.
func TestEditThatDoesNotCompileIsLeftOut(t *testing.T) {
	c := tiny(t)
	var progress strings.Builder
	c.Kinds, c.Patches, c.Progress = []string{None}, "", &progress
	for name, text := range map[string]string{
		"go.mod":      tinyMod + "require sigs.k8s.io/json v0.0.0\nreplace sigs.k8s.io/json => ./json\n",
		"ctl/uses.go": "package ctl\n\nimport _ \"sigs.k8s.io/json\"\n",
		"json/go.mod": "module sigs.k8s.io/json\n\ngo 1.22\n",
		"json/json.go": "package json\n\nvar unmarshalUncached error\n" + k8sJSONEdit.insertions[0].after +
			"\treturn unmarshalUncached\n}\n",
	} {
		testfiles.Write(t, filepath.Join(c.Tree.Dir, name), text)
	}
	s := open(t, c)
	if err := s.Build(s.Sets); err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(progress.String(), "sigs.k8s.io/json does not compile with vmreplay's edit") || s.Warning != "" {
		t.Errorf("want a warning about the edit and the patched runtime, got %q and %q", &progress, s.Warning)
	}
}

// The go command refuses to list a package whose module only a dependency requires.
func TestOnePackageThatCannotBeListedHidesNoOther(t *testing.T) {
	dir := testfiles.New(t, map[string]string{
		"go.mod": "module operator.example\n\ngo 1.25\n\nrequire sigs.k8s.io/json v0.0.0\n\n" +
			"replace sigs.k8s.io/json => ./json\n\nreplace k8s.io/client-go => ./client-go\n",
		"json/go.mod":                   "module sigs.k8s.io/json\n\ngo 1.25\n\nrequire k8s.io/client-go v0.0.0\n",
		"json/json.go":                  "package json\n",
		"client-go/go.mod":              "module k8s.io/client-go\n\ngo 1.25\n",
		"client-go/util/workqueue/q.go": "package workqueue\n",
	})
	dirs := (&Tree{Dir: dir}).findEditedPackages([]dependencyEdit{k8sJSONEdit, workQueueEdit})
	if filepath.Base(dirs[k8sJSONEdit.packagePath()].dir) != "json" || len(dirs) != 1 {
		t.Errorf("want only the directory of sigs.k8s.io/json, got %v", dirs)
	}
}
