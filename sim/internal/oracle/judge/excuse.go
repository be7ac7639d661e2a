package judge

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/internal/state"
)

// unlessExcused returns the differences that have no excuse. If there are none, it returns the others with the reason.
func unlessExcused(all []state.Diff, reason simrun.Reason, isExcused func(state.Diff) bool) ([]state.Diff, simrun.Reason) {
	if undoubted := state.Where(all, func(d state.Diff) bool { return !isExcused(d) }); len(undoubted) > 0 || len(all) == 0 {
		return undoubted, ""
	}
	return all, reason
}

// containsAny reports whether a text has one of some parts, which are in lower case.
func containsAny(text string, parts []string) bool {
	text = strings.ToLower(text)
	return slices.ContainsFunc(parts, func(part string) bool { return strings.Contains(text, part) })
}
