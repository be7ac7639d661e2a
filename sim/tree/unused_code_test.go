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

// Each edit fits the client-go that vmreplay is built with, and lists exactly the exported names that it takes away.
func TestEditsOfUnusedCodeListWhatTheyRemove(t *testing.T) {
	clientGo := strings.TrimSpace(goOutput(t, ".", "list", "-m", "-f", "{{.Dir}}", "k8s.io/client-go"))
	for _, e := range []dependencyEdit{leaseCandidatesEdit, lockClientsEdit} {
		text, err := os.ReadFile(filepath.Join(clientGo, e.file))
		if err != nil {
			t.Fatal(err)
		}
		edited, fits := e.apply(string(text))
		if !fits {
			t.Fatalf("%s: the edit does not fit", e.file)
		}
		left := exportedNames(t, edited)
		removed := slices.DeleteFunc(exportedNames(t, string(text)), func(name string) bool { return slices.Contains(left, name) })
		if !slices.Equal(removed, e.removes) {
			t.Errorf("%s: want the edit to list %q, got %q", e.file, removed, e.removes)
		}
	}
}

// exportedNames returns the names that a Go file exports, without methods. An ignored file has none.
func exportedNames(t *testing.T, text string) (names []string) {
	t.Helper()
	if strings.HasPrefix(text, "//go:build ignore\n") {
		return nil
	}
	file, err := parser.ParseFile(token.NewFileSet(), "", text, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	ast.FileExports(file)
	ast.Inspect(file, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.TypeSpec:
			names = append(names, n.Name.Name)
		case *ast.ValueSpec:
			names = append(names, n.Names[0].Name)
		case *ast.FuncDecl:
			if n.Recv == nil {
				names = append(names, n.Name.Name)
			}
			return false
		}
		return true
	})
	return names
}

// In the case RunOrDie, the removed file does not compile, so a successful build shows that it is left out.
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
