package pipeline

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/explore"
)

func TestNamedWorkMustRun(t *testing.T) {
	for name, c := range map[string]struct {
		require func(*explore.SessionResult)
		code    int
	}{
		"the named kind is exercised": {func(r *explore.SessionResult) { requireKinds(r, []string{"Gear"}, []string{"Shelf"}) }, 0},
		"one kind is not":             {func(r *explore.SessionResult) { requireKinds(r, []string{"gear", "Shelf"}, []string{"Gear"}) }, 3},
		"the upgrade runs":            {func(r *explore.SessionResult) { requireUpgrade(r, "v1", 2) }, 0},
		"the upgrade does not":        {func(r *explore.SessionResult) { requireUpgrade(r, "v1", 0) }, 3},
	} {
		result := &explore.SessionResult{Summary: &render.Summary{}}
		c.require(result)
		isExplained := len(result.Summary.Sections) > 0
		if code := result.Planned.Code().Int(); code != c.code || isExplained != (code != 0) {
			t.Errorf("%s: expected exit code %d and a reason for any other than 0, found %d and %v", name, c.code, code, result.Summary.Sections)
		}
	}
}
