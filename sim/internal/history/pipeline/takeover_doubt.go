package pipeline

import (
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/doubt"
	"github.com/vmreplay/vmreplay/sim/internal/history/upgrade"
)

// A blockage says what keeps the sample of a takeover from becoming ready.
type blockage struct {
	kind string
	// questions are those of the working tree. If the sample isReadyOnBase, the change itself has raised them.
	questions     []render.Question
	isReadyOnBase bool
}

func (b blockage) waitsForAnswer() bool { return len(b.questions) > 0 && !b.isReadyOnBase }

// doubtAbout returns the doubt about a hazard. An operator that waits for its application may rightly hold back a rollout or a
// clean-up, and keep retrying. No answer would undo what it has done, such as a restart or a refused write.
func (b blockage) doubtAbout(hazard upgrade.HazardType) doubt.Doubt {
	isUnfinishedWork := hazard == upgrade.Diverges || hazard == upgrade.Orphaned || hazard == upgrade.Loops
	if !isUnfinishedWork || !b.waitsForAnswer() {
		return doubt.Doubt{}
	}
	return doubt.Doubt{Needs: "an input that the " + b.kind + " waits for", Remedy: "answer the question of vmreplay try --kind " + b.kind, LacksInput: true}
}
