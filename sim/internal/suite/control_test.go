package suite

import (
	"slices"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

var begunTests = []wire.Test{
	{Kind: wire.GoTest, Name: "TestUnit"},
	{Kind: wire.GoTest, Name: "TestUnit/part"},
	{Kind: wire.GoTest, Name: "TestSpecs"},
	{Kind: wire.Spec, Name: "other", Place: "a_test.go:5"},
	{Kind: wire.Spec, Name: "first", Place: "b_test.go:5"},
	{Kind: wire.Spec, Name: "second", Place: "b_test.go:15"},
}

func TestNeighboursOfAFailure(t *testing.T) {
	r := &SuiteResult{Begun: begunTests}
	for failed, want := range map[wire.Test][]string{
		begunTests[5]: {"TestSpecs", "first", "second"},
		begunTests[1]: {"TestUnit", "TestUnit/part"},
	} {
		if got := NamesOf(r.Neighbours([]wire.Test{failed})); !slices.Equal(got, want) {
			t.Errorf("%s: expected %q, found %q", failed.Name, want, got)
		}
	}
}
