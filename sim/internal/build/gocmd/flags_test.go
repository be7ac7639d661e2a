package gocmd

import (
	"path/filepath"
	"testing"

	"github.com/vmreplay/vmreplay/sim/testfiles"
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
			flags := append(tree.LinkerFlags(), tree.CompilerFlags()...)
			if got := [2]bool{HasFlag(flags, "-ldflags"), HasFlag(flags, "-gcflags=k8s.io/client-go/")}; got != want {
				t.Errorf("with GOFLAGS %+v: got %q, want flags for the linker and for the compiler: %v", from, flags, want)
			}
		}
	}
}
