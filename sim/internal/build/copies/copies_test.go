package copies

import (
	"go/parser"
	"go/token"
	"path"
	"strings"
	"testing"
)

func TestCopiesImportOnlyEachOtherAndTheStandardLibrary(t *testing.T) {
	for _, root := range []string{Lockstep, TestBinary} {
		files, err := ForStandardLibrary(root)
		if err != nil {
			t.Fatal(err)
		}
		provided := map[string]bool{}
		for name := range files {
			provided[InStandardLibrary(path.Dir(name))] = true
		}
		if !provided["vmreplay/agent/bubble"] || provided["vmreplay/agent/coordinator"] {
			t.Errorf("%s: expected the run loop without the coordinator, found %v", root, provided)
		}
		for name, text := range files {
			file, err := parser.ParseFile(token.NewFileSet(), name, text, parser.ImportsOnly)
			if err != nil {
				t.Fatal(err)
			}
			for _, spec := range file.Imports {
				imported := strings.Trim(spec.Path.Value, `"`)
				isStandard := !strings.Contains(imported, ".") && !strings.HasPrefix(imported, Standard+"/")
				if !isStandard && !provided[imported] {
					t.Errorf("%s imports %s, which a user's binary does not get: remove the import", name, imported)
				}
			}
		}
	}
}

func TestOtherPackagesAreNotCopied(t *testing.T) {
	for _, importPath := range []string{Agent + "/missing", Agent + "s", Lockstep + "/replaytest", path.Dir(TestBinary) + "/other"} {
		if _, err := Of(importPath); err == nil || !strings.Contains(err.Error(), "found "+importPath) {
			t.Errorf("%s: expected a refusal, found the error %v", importPath, err)
		}
	}
}

func TestRewriteImports(t *testing.T) {
	other := path.Dir(Lockstep) + "/other"
	text := "import (\n`" + Lockstep + "`\n\"" + TestBinary + "/wire\"\n\"" + other + "\"\n)"
	want := "import (\n`vmreplay/lockstep`\n\"vmreplay/testbinary/wire\"\n\"" + other + "\"\n)"
	if got := string(RewriteImports([]byte(text), InStandardLibrary)); got != want {
		t.Errorf("expected %q, found %q", want, got)
	}
}
