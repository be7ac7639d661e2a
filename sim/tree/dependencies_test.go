package tree

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"slices"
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

// The file is left out of the client-go that vmreplay is built with, and the edit knows all of its exported names.
func TestLeaseCandidatesEdit(t *testing.T) {
	e := leaseCandidatesEdit
	text, err := os.ReadFile(filepath.Join(strings.TrimSpace(goOutput(t, ".", "list", "-m", "-f", "{{.Dir}}", e.module)), e.file))
	if err != nil {
		t.Fatal(err)
	}
	edited, _ := e.apply(string(text))
	if !strings.HasPrefix(edited, "//go:build ignore\n") {
		t.Fatalf("want a constraint in the first line, got:\n%s", edited)
	}
	file, err := parser.ParseFile(token.NewFileSet(), "", text, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	ast.FileExports(file)
	var exported []string
	ast.Inspect(file, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.TypeSpec:
			exported = append(exported, n.Name.Name)
		case *ast.ValueSpec:
			exported = append(exported, n.Names[0].Name)
		case *ast.FuncDecl:
			if n.Recv == nil {
				exported = append(exported, n.Name.Name)
			}
			return false
		}
		return true
	})
	if !slices.Equal(exported, e.removes) {
		t.Errorf("want the edit to list %q, got %q", exported, e.removes)
	}
}

// Where the tree does not use the file, the file has an error, so a successful build shows that it is left out.
func TestFileThatAnEditRemovesIsBuiltOnlyIfItIsUsed(t *testing.T) {
	for use, body := range map[string]string{"RunOrDie": "does not compile", "NewCandidate": ""} {
		c := tiny(t)
		var progress strings.Builder
		c.Kinds, c.Patches, c.Progress = []string{None}, "", &progress
		for name, text := range map[string]string{
			"go.mod":           tinyMod + "require k8s.io/client-go v0.0.0\nreplace k8s.io/client-go => ./client-go\n",
			"ctl/uses.go":      "package ctl\n\nimport election \"k8s.io/client-go/tools/leaderelection\"\n\nvar _ = election." + use + "\n",
			"client-go/go.mod": "module k8s.io/client-go\n\ngo 1.22\n",

			"client-go/tools/leaderelection/run.go": "package leaderelection\n\nfunc RunOrDie() {}\n",
			"client-go/" + leaseCandidatesEdit.file: "/*\nCopyright\n*/\n\npackage leaderelection\n\nfunc NewCandidate() {" + body + "}\n",
		} {
			testfiles.Write(t, filepath.Join(c.Tree.Dir, name), text)
		}
		s := open(t, c)
		if err := s.Build(s.Sets); err != nil || strings.Contains(progress.String(), "warning") {
			t.Errorf("with %s: want a build without a warning, got %v and %q", use, err, &progress)
		}
	}
}
