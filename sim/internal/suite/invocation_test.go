package suite

import (
	"slices"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

func TestRepetitionOfAGinkgoProcess(t *testing.T) {
	first := Invocation{Args: Args{"--ginkgo.seed=7", "--ginkgo.parallel.process=2", "--ginkgo.parallel.total=3", "--ginkgo.parallel.host=http://127.0.0.1:1"}}
	again := first.Repetition(&SuiteResult{Begun: []wire.Test{{Kind: wire.GoTest, Name: "TestSpecs"}, {Kind: wire.Spec, Name: "other"}}})
	if !slices.Equal(again.Args, Args{"--ginkgo.seed=7"}) {
		t.Errorf("expected only the seed among the arguments, found %q", again.Args)
	}
	if again.ProcessSeed() != first.ProcessSeed() {
		t.Errorf("expected the seed %d, found %d", first.ProcessSeed(), again.ProcessSeed())
	}
	if !slices.Equal(again.Plan.Tests, []string{"TestSpecs", "other"}) {
		t.Errorf("expected the tests of the process, found %q", again.Plan.Tests)
	}
}
