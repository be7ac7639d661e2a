package generate

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// maxNeeds is how many needs of one world get candidates.
const maxNeeds = 16

// supply spawns the task that tries candidates for those of a world's needs that are new.
func (c *worldCorpus) supply(w world, needs []action.Offer) {
	var fresh []action.Offer
	for _, need := range needs {
		if len(fresh) < maxNeeds && c.first("need", need.Key) && len(need.Candidates()) > 0 {
			fresh = append(fresh, need)
		}
	}
	c.supplyTogether(w, fresh)
}

// supplyTogether spawns the task that supplies the first candidate of several needs in one run. Most reads that find
// nothing lead to no further code, so one run usually settles them all.
func (c *worldCorpus) supplyTogether(from world, needs []action.Offer) {
	if len(needs) == 0 {
		return
	}
	c.subject.later(action.Inputs, func(t *loop.T) {
		if len(needs) == 1 {
			c.supplyOne(t, from, needs[0])
			return
		}
		h := from.History
		for _, need := range needs {
			h = h.With(need.Candidates()[0])
		}
		w, ok := c.probe(t, action.Inputs, from, h)
		ok = ok && !slices.ContainsFunc(needs, func(need action.Offer) bool { return c.isOwn(w, need, need.Candidates()[0]) })
		switch {
		case ok && !c.isNovel(w):
			c.judge(w)
		case ok && c.works(w):
			c.judge(w)
			c.join(w)
			for _, need := range needs {
				c.varySupply(from, w, need, need.Candidates()[0])
			}
		default:
			c.supplyTogether(from, needs[:len(needs)/2])
			c.supplyTogether(from, needs[len(needs)/2:])
		}
	})
}

// supplyOne tries the candidates of a need until the operator works with one. If it works with none, the candidate that
// gets furthest may have revealed the next need, such as a key of a Secret.
func (c *worldCorpus) supplyOne(t *loop.T, from world, need action.Offer) {
	var furthest *world
	var obstacle action.SuppliedObject
	for _, candidate := range need.Candidates() {
		w, ok := c.probe(t, action.Inputs, from, from.With(candidate))
		switch {
		case !ok:
		case c.isOwn(w, need, candidate):
			return
		case c.works(w) || hasFatalFailure(w.run):
			if c.judge(w) && c.isNovel(w) {
				c.join(w)
				c.varySupply(from, w, need, candidate)
			}
			return
		case c.isNovel(w) && (furthest == nil || len(w.run.Blocks) > len(furthest.run.Blocks)):
			furthest, obstacle = &w, candidate
		}
	}
	if furthest != nil {
		c.complete(*furthest)
		c.visitor.withdraw(from, *furthest, need, obstacle)
	}
}

// complete spawns the tasks that supply what a candidate lacks, in which the operator does not work yet.
func (c *worldCorpus) complete(w world) {
	s := c.subject
	for _, need := range slices.Concat(s.Surroundings.Needs(w.run), s.Surroundings.Contents(w.Script(&s.Target), w.run)) {
		c.supply(w, []action.Offer{need})
	}
	c.visitor.relabel(w, nil)
}

// isOwn reports whether the operator treats a supply as a stray child: it deletes or adopts the object, or removes one of
// its labels. No other client would have created that object, so the candidate is withdrawn without a verdict.
func (c *worldCorpus) isOwn(w world, need action.Offer, supply action.SuppliedObject) bool {
	return need.MayBeOwn && slices.ContainsFunc(state.NewLedger(w.run.Trace, c.subject.Processes).Objects, func(o *state.Object) bool {
		if o.Creator() != state.ByUser || !jsonobj.SameObject(o.Content(), supply.Manifest) {
			return false
		}
		return o.IsDeletedByOperator() || len(o.Owners()) > 0 || !jsonobj.LabelsOf(supply.Manifest).AsSelector().Matches(jsonobj.LabelsOf(o.Content()))
	})
}

// varySupply spawns the histories in which a supply that has led from one world to another arrives late, or goes away.
func (c *worldCorpus) varySupply(from, w world, need action.Offer, supply action.SuppliedObject) {
	s := c.subject
	s.queueHistory(action.MoreInputs, from.Then(action.Arrive{Supply: supply}).JudgedBy(oracle.RestartChangesNothing))
	c.visitor.withdraw(from, w, need, supply)
}
