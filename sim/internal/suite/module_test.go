package suite

import (
	"slices"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

func TestAFailureNamesOnlyLinesOfItsModule(t *testing.T) {
	helper, spec := wire.StackLine{File: "util/wait.go", Line: 7}, wire.StackLine{File: "a_test.go", Line: 20}
	for named, want := range map[string]wire.StackLine{
		"/src/op/a_test.go": spec, "example.com/op/a_test.go": spec,
		"/go/src/runtime/panic.go": helper, "/mod/lib@v1.0.0/lib.go": helper, "/src/op/vendor/lib/lib.go": helper,
	} {
		f := wire.FailedAssertion{Place: wire.StackLine{File: named, Line: 20}, Stack: []wire.StackLine{
			{File: "/mod/lib@v1.0.0/inlined.go", Line: 1}, {File: "/src/op/util/wait.go", Line: 7}, {File: "/src/op/a_test.go", Line: 20},
		}}
		if (Module{Path: "example.com/op", Dir: "/src/op"}).Locate(&f); f.Place != want || !slices.Equal(f.Stack, []wire.StackLine{helper, spec}) {
			t.Errorf("%s: want the place %v and two frames, got %+v", named, want, f)
		}
	}
}
