package pipeline

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history/upgrade"
)

func TestUnfinishedWorkOfABlockedSampleIsDoubtful(t *testing.T) {
	asked := []render.Question{{Type: "call"}}
	for name, c := range map[string]struct {
		blockage
		hazard upgrade.HazardType
		want   bool
	}{
		"a rollout that waits":  {blockage{questions: asked}, upgrade.Diverges, true},
		"a restart":             {blockage{questions: asked}, upgrade.Restarts, false},
		"no question":           {blockage{}, upgrade.Diverges, false},
		"blocked by the change": {blockage{questions: asked, isReadyOnBase: true}, upgrade.Diverges, false},
	} {
		if got := c.doubtAbout(c.hazard); (got.Needs != "") != c.want {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}
