package generate

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
)

// A batch collects edits that can be evaluated together.
type batch struct {
	// effect names the children that each edit makes the operator write.
	effect string
	// removes is set if the edits take something away.
	removes bool
	edits   []action.Transition
}

const (
	// maxBatch bounds the fields that one history changes.
	maxBatch = 200
	// Less is known about the fields of groups, so they are spread over up to mixedBatches histories of at least
	// minMixedBatch fields.
	mixedBatches, minMixedBatch = 6, 48
)

// collect adds an edit to the batch of its effect.
func (v *surveyor) collect(e action.Transition, effect string) {
	h := e.History()
	b := v.batchFor(effect, h.Script(&v.subject.Target).Removal)
	b.edits = append(b.edits, e)
}

// batchFor returns the batch of an effect, which may be new.
func (v *surveyor) batchFor(effect string, removes bool) *batch {
	i := slices.IndexFunc(v.batches, func(b *batch) bool { return b.effect == effect && b.removes == removes })
	if i < 0 {
		i, v.batches = len(v.batches), append(v.batches, &batch{effect: effect, removes: removes})
	}
	return v.batches[i]
}

// queueBatches queues the histories for the collected edits. A history with fewer than least fields waits for more
// edits. Removals come last: a field that the operator ignores altogether would otherwise be reported as one that it
// only fails to remove.
func (v *surveyor) queueBatches(priority action.Priority, least int) {
	for _, removals := range []bool{false, true} {
		for _, b := range v.batches {
			if b.removes != removals {
				continue
			}
			size := maxBatch
			if b.effect == mixedEffects {
				size = min(max(minMixedBatch, len(v.subject.Fields)/mixedBatches), maxBatch)
			}
			packed := action.Pack(b.edits, size)
			b.edits = nil
			for _, combined := range packed {
				if max(len(combined.From), len(combined.To)) < least {
					b.edits = append(b.edits, combined)
				} else {
					v.queueCombined(priority, combined.History())
				}
			}
		}
	}
	v.batches = slices.DeleteFunc(v.batches, func(b *batch) bool { return len(b.edits) == 0 })
}

// queueCombined queues a history that changes many fields. If the schema, a webhook or the operator
// rejects their combination, each half of them gets a history.
func (v *surveyor) queueCombined(priority action.Priority, h action.History) {
	v.queueCombinedIn(v.subject.campaign.Shard, priority, h)
}

// queueCombinedIn is queueCombined for a shard. The shard that runs a history also runs its halves.
func (v *surveyor) queueCombinedIn(shard Shard, priority action.Priority, h action.History) {
	if v.costly && len(h.Paths()) > 1 {
		h.Limits = v.subject.creation.limits
	}
	v.subject.tryLater(priority, shard, h, func(r *run.Result) {
		if lacksVerdict(h, r) { // a loop may need fields of both halves
			whole := h
			whole.Limits = engine.Limits{}
			v.subject.queueHistory(action.Rare, whole)
		}
		if paths := h.Paths(); len(paths) > 1 && (r == nil || inputWasInvalid(r) || hasFatalFailure(r)) {
			if r != nil || !v.costly { // otherwise the fields still lack their first pass
				priority = max(priority, action.OtherSamples)
			}
			v.queueCombinedIn(Shard{}, priority, h.Only(paths[:len(paths)/2]))
			v.queueCombinedIn(Shard{}, priority, h.Only(paths[len(paths)/2:]))
		}
	})
}

func hasFatalFailure(r *run.Result) bool {
	return slices.ContainsFunc(r.Failed(), func(name string) bool { return slices.Contains(fatalChecks, name) })
}
