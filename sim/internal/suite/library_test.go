package suite

import (
	"go/parser"
	"go/token"
	"path"
	"strings"
	"testing"
)

func TestTheLibraryImportsOnlyItselfAndTheStandardLibrary(t *testing.T) {
	files, err := Library()
	if err != nil {
		t.Fatal(err)
	}
	provided := map[string]bool{"vmreplay/lockstep": true} // the builder adds lockstep
	for name := range files {
		provided["vmreplay/"+path.Dir(name)] = true
	}
	for name, text := range files {
		file, err := parser.ParseFile(token.NewFileSet(), name, text, parser.ImportsOnly)
		if err != nil {
			t.Fatal(err)
		}
		for _, spec := range file.Imports {
			imported := strings.Trim(spec.Path.Value, `"`)
			isStandard := !strings.Contains(imported, ".") && !strings.HasPrefix(imported, "vmreplay/")
			if !isStandard && !provided[imported] {
				t.Errorf("%s imports %s, which a test binary does not get: remove the import, or add the package in Library", name, imported)
			}
		}
	}
}
