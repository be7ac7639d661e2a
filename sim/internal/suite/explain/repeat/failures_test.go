package repeat

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

func TestOnlyAFailureOfTheWholeRepetitionSavesAControlRun(t *testing.T) {
	got := failedAgain([]ExplainedFailure{
		{Test: wire.Test{Name: "fails"}, State: wire.Failed},
		{Test: wire.Test{Name: "fails in a part"}, State: wire.Failed, OnlyNeighbours: true},
		{Test: wire.Test{Name: "passes"}, State: wire.Passed},
		{Test: wire.Test{Name: "is not reached"}},
	})
	if len(got) != 1 || got[0].Name != "fails" {
		t.Errorf("expected only the first test, found %v", got)
	}
}
