package pipeline

import (
	"slices"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
)

func TestAnIdleSampleOfAnActiveKindIsNoGap(t *testing.T) {
	report := &coverage.Measurement{Kinds: []coverage.KindProgress{
		{Name: "Node", Readiness: coverage.Readiness{State: coverage.Idle}},
		{Name: "Gear", Readiness: coverage.Readiness{State: coverage.Idle}},
		{Name: "Belt", Readiness: coverage.Readiness{State: coverage.NeverReady}},
	}}
	if got := untestedKinds(report, []string{"Node", "Belt"}); !slices.Equal(got, []string{"Gear", "Belt"}) {
		t.Errorf("want Gear and Belt, got %v", got)
	}
}
