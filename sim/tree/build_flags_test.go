package tree

import "testing"

func TestLeanFlagsYieldToThoseOfTheUser(t *testing.T) {
	for goflags, want := range map[string][2]bool{
		"": {true, true}, noDWARF: {true, true}, "-gcflags=all=-N": {true, false}, "--ldflags=-X=main.v=1": {false, true},
	} {
		t.Setenv("GOFLAGS", goflags)
		flags := new(Tree).leanFlags()
		if got := [2]bool{hasFlag(flags, "-ldflags"), hasFlag(flags, "-gcflags=k8s.io/client-go/")}; got != want {
			t.Errorf("with GOFLAGS=%s: got %q, want flags for the linker and for the compiler: %v", goflags, flags, want)
		}
	}
}
