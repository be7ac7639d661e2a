package diff

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// allowEitherSchema removes from the runs of a scenario the objections to each part of an expression that fits the schemas of one
// revision, so that a check can read a field that the change adds or removes. before is nil if the base rejects the scenario.
func allowEitherSchema(before, after *run.Result) {
	if before == nil || before.Status != run.Judged || after.Status != run.Judged {
		return
	}
	for _, pair := range [][2]*run.Result{{before, after}, {after, before}} {
		pair[0].Checks = slices.DeleteFunc(pair[0].Checks, func(c check.Result) bool {
			return c.Name == check.ExpressionsFitSchemas &&
				!slices.ContainsFunc(pair[1].Checks, func(other check.Result) bool {
					return other.Name == c.Name && other.Pos == c.Pos && other.Symptom == c.Symptom
				})
		})
	}
}
