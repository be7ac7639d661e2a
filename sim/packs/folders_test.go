package packs_test

import (
	"go/types"
	"os"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/go/packages"
)

// folders lists the folders of sim/internal from the bottom up. docs/contributing/architecture.md says what each holds.
var folders = []string{
	"util", "store", "state", "simrun", "history", "oracle", "world", "bugreport", "operator", "finding", "loop", "workload",
	"findings", "faults", "explore", "subject", "triage", "campaign", "command",
}

// rankOf returns the index in folders of the folder that holds a directory of sim, or -1.
func rankOf(dir string) int {
	rest, isInternal := strings.CutPrefix(dir, "internal/")
	if !isInternal {
		return -1
	}
	folder, _, _ := strings.Cut(rest, "/")
	return slices.Index(folders, folder)
}

func TestFoldersAreListedAndExplained(t *testing.T) {
	entries, err := os.ReadDir("../internal")
	if err != nil {
		t.Fatal(err)
	}
	for _, entry := range entries {
		if !slices.Contains(folders, entry.Name()) {
			t.Errorf("sim/internal/%s: expected one of the folders %v: move it into one", entry.Name(), folders)
		}
	}
	for _, folder := range folders {
		if _, err := os.Stat("../internal/" + folder + "/doc.go"); err != nil {
			t.Errorf("expected a doc.go that explains the folder: %v", err)
		}
	}
}

func TestFoldersImportOnlyLowerOnes(t *testing.T) {
	for dir, imports := range listImports(t) {
		for _, imported := range imports {
			if to, inSim := dirOf(imported); inSim && rankOf(dir) >= 0 && rankOf(to) > rankOf(dir) {
				t.Errorf("sim/%s imports sim/%s, which is in a higher folder: pass the value in, or move the shared code down", dir, to)
			}
		}
	}
}

// maxMethods is the size above which a type has more than one job.
const maxMethods = 40

// Promoted methods count too, because embedding a large type does not split it.
func TestTypesAboveWorldAreSmall(t *testing.T) {
	loaded, err := packages.Load(&packages.Config{Context: t.Context(), Mode: packages.NeedName | packages.NeedTypes | packages.NeedSyntax}, "../internal/...")
	if err != nil || len(loaded) == 0 || packages.PrintErrors(loaded) > 0 {
		t.Fatalf("expected the packages of sim/internal, found %d: %v", len(loaded), err)
	}
	for _, p := range loaded {
		if dir, _ := dirOf(p.PkgPath); rankOf(dir) <= slices.Index(folders, "world") {
			continue
		}
		for _, name := range p.Types.Scope().Names() {
			if named, is := p.Types.Scope().Lookup(name).(*types.TypeName); is && !named.IsAlias() {
				if n := ownMethods(named.Type()); n > maxMethods {
					t.Errorf("%s.%s: expected at most %d methods, found %d: split it by job", p.PkgPath, name, maxMethods, n)
				}
			}
		}
	}
}

// ownMethods counts the methods of a type that this module declares, unlike those of an embedded Unstructured.
func ownMethods(t types.Type) (n int) {
	for method := range types.NewMethodSet(types.NewPointer(t)).Methods() {
		if declared := method.Obj().Pkg(); declared != nil && strings.HasPrefix(declared.Path(), simPath) {
			n++
		}
	}
	return n
}
