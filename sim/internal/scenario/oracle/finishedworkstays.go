package oracle

import (
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
)

var finishedWorkStaysOracle = Oracle{
	Name:     "finished-work-stays",
	Holds:    "no finished work has begun again",
	Fails:    "work that had ended begins again:",
	Premise:  "the loss of a finished child of a custom resource that has finished or failed",
	Describe: describeRepeatedWork,
	Plan:     planFinishedWork,
	Traits:   Traits{Harm: Drift, NeedsEvidence: true},
	suspects: (*judge).repeatedWork,
}

// runsAgain is the change of a child that the operator creates again after its work has ended.
const runsAgain state.Change = "runs-again"

func hasEnded(o *state.Object) bool {
	return o != nil && (state.IsFinished(o) || state.HasFailed(o))
}

// repeatedWork returns the children that the operator creates again after someone has deleted them, although both the
// child and its owner had reported their end. A TTL controller deletes such children in most clusters.
func (j *judge) repeatedWork() (all []state.Diff, _ run.Reason) {
	for _, lost := range j.history.disturbances {
		before := j.ledger.Before(lost.step)
		child := before.Objects[lost.ref]
		if lost.edit || !hasEnded(child) || j.history.lastEdit() > lost.step && len(j.history.edits) > 0 {
			continue
		}
		owner := slices.IndexFunc(before.Specs(), func(o *state.Object) bool {
			return hasEnded(o) && child.OwnedBy(o.UID()) && !state.HasSchedule(o.Content())
		})
		again := slices.IndexFunc(j.ledger.Objects, func(o *state.Object) bool {
			return o.Creator() == state.ByOperator && o.Created() > lost.step && state.RoleOf(o) == state.RoleOf(child)
		})
		j.hasPremise = j.hasPremise || owner >= 0
		if owner >= 0 && again >= 0 {
			spec, outcome := before.Specs()[owner], "finished"
			if state.HasFailed(spec) {
				outcome = "failed"
			}
			all = append(all, breach(j.ledger.Objects[again], "", runsAgain, nameOf(spec.Ref), outcome))
		}
	}
	return all, ""
}

func describeRepeatedWork(d state.Difference) Breach {
	return Breach{
		Mistake: string(runsAgain),
		Title:   fmt.Sprintf("the %v %v runs again after its %s is deleted", d.Found, d.Expected, kindOf(d.Object)),
		Effect:  fmt.Sprintf("the operator creates %s again, although %v had %v", nameOf(d.Object), d.Expected, d.Found),
		Remedy:  "keep the final condition, and check it before any child is created",
		Evident: true,
		Culprit: Creator,
	}
}

// planFinishedWork deletes the ended child in each world in which the sample has ended too.
//
// Many lasting objects report Failed until the user deletes a failed Job to have it tried again. A failure is therefore
// final only for a kind that stands for work, which shows in a world in which the sample finishes with success.
func planFinishedWork(p *Pass) {
	standsForWork := false
	var waiting []action.History
	p.OnWorld(func(w *InputWorld) {
		sample := w.End.Holding(p.Manifest)
		i := slices.IndexFunc(w.Inputs, func(in action.Input) bool { return in.IsChild && hasEnded(w.End.Holding(in.Manifest)) })
		if !hasEnded(sample) || i < 0 {
			return
		}
		waiting = append(waiting, w.Then(action.DeleteInput{Input: w.Inputs[i]}))
		if standsForWork = standsForWork || !state.HasFailed(sample); !standsForWork {
			return
		}
		for _, h := range waiting {
			p.Spawn(action.Inputs, func(t *PlanTask) {
				if o := t.Try(h); len(o.Found) > 0 {
					t.Report(BreachEvidence{Difference: o.Found[0], Run: o.Run, History: h})
				}
			})
		}
		waiting = nil
	})
}
