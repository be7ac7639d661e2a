package generate_test

import (
	"slices"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

func TestJudgeDisplacesNoHistory(t *testing.T) {
	const limit = 4
	usual := textFields(3, operator{}).start(t).upTo(limit).ids()
	h := textFields(3, operator{}).start(t)
	h.search(limit, func(task *loop.T) { h.Judge(task, action.Sequence(action.Restart{}, action.Restart{})) })
	if len(h.runs) != len(usual)+1 || slices.ContainsFunc(usual, func(id string) bool { return !slices.Contains(h.ids(), id) }) {
		t.Errorf("want one history besides %q, found %q", usual, h.ids())
	}
}

func TestEndLeavesOutTheRemainingHistories(t *testing.T) {
	h := textFields(3, operator{}).start(t)
	if h.search(100, func(*loop.T) { h.campaign.End() }); len(h.runs) != 1 {
		t.Errorf("want only the creation, found %q", h.ids())
	}
}
