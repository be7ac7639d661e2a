package races_test

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

func TestASubtestMeetsTheGoalOfItsParent(t *testing.T) {
	goal := &races.ReportedFailure{Tests: []string{"TestA"}, Matches: func(*wire.FailedAssertion) bool { return true }}
	for test, want := range map[wire.Test]bool{
		{Name: "TestA"}:                    true,
		{Name: "TestA/b"}:                  true,
		{Name: "TestAB"}:                   false,
		{Name: "TestA/b", Kind: wire.Spec}: false,
	} {
		if got := goal.IsMetBy(test, &wire.FailedAssertion{}); got != want {
			t.Errorf("%+v: got %v", test, got)
		}
	}
}
