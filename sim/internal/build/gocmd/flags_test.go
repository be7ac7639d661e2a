package gocmd

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

func TestLeanFlagsYieldToThoseOfTheUser(t *testing.T) {
	settings := filepath.Join(t.TempDir(), "env") // the file of go env -w
	t.Setenv("GOENV", settings)
	for goflags, want := range map[string][2]bool{
		"": {true, true}, noDWARF: {true, true}, "-gcflags=all=-N": {true, false}, "--ldflags=-X=main.v=1": {false, true},
		"'-ldflags=-X main.v=1'": {false, true},
	} {
		for _, from := range []struct{ variable, saved string }{{variable: goflags}, {saved: goflags}} {
			t.Setenv("GOFLAGS", from.variable)
			testfiles.Write(t, settings, "GOFLAGS="+from.saved+"\n")
			tree := new(GoTool)
			if err := tree.readGoEnv(); err != nil {
				t.Fatal(err)
			}
			flags := append(tree.LinkerFlags(), tree.CompilerFlags(nil)...)
			if got := [2]bool{HasFlag(flags, "-ldflags"), HasFlag(flags, "-gcflags=k8s.io/client-go/")}; got != want {
				t.Errorf("with GOFLAGS %+v: got %q, want flags for the linker and for the compiler: %v", from, flags, want)
			}
		}
	}
}

func TestPatternsOfFoldersGiveEachPackageTheSameFlags(t *testing.T) {
	t.Parallel()
	for _, folder := range []string{"with space", "a=b"} {
		files := map[string]string{"main/go.mod": listedMod}
		for _, module := range []string{APIModule, clientModule} {
			files["main/go.mod"] += "require " + module + " v0.1.0\nreplace " + module + ` => "../` + folder + "/" + module + "\"\n"
			files[filepath.Join(folder, module, "go.mod")] = "module " + module + "\n"
			for _, name := range []string{"apps/v1", "apps/v1beta1", "informers", "informers/apps", "kubernetes"} {
				files[filepath.Join(folder, module, name, "p.go")] = "package p\n"
			}
		}
		root := testfiles.New(t, files)
		tool := open(t, Options{Dir: root, Package: "main"})
		buildIDs := func(flags []string) string {
			out, err := tool.Run(slices.Concat([]string{"list", "-export", "-f={{.ImportPath}} {{.BuildID}}"}, flags, []string{"k8s.io/..."})...)
			if err != nil {
				t.Fatal(err)
			}
			return string(out)
		}
		flags := tool.CompilerFlags(map[string]string{APIModule: filepath.Join(root, folder, APIModule), clientModule: filepath.Join(root, folder, clientModule)})
		if HasFlag(flags, "-gcflags=k8s.io") != strings.Contains(folder, "=") {
			t.Errorf("%s: expected import paths only for a folder that no pattern can name, found %q", folder, flags)
		}
		want := buildIDs(tool.CompilerFlags(nil))
		if got := buildIDs(flags); got != want || got == buildIDs([]string{noDWARF}) {
			t.Errorf("%s: expected the build IDs\n%sfound\n%s", folder, want, got)
		}
	}
}
