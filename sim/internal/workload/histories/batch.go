package histories

import (
	"reflect"
	"slices"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/delta"
	"github.com/vmreplay/vmreplay/sim/internal/loop"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
)

// An edit leads from one state of the object to another. nil stands for the sample.
type edit struct{ from, to []delta.Change }

// history returns the history that creates the object in the first state and edits it to the second.
func (e edit) history() history.History {
	if e.to == nil {
		return history.Sequence(history.Revert{}).From(e.from...)
	}
	return history.Sequence(history.Edit{Changes: e.to}).From(e.from...)
}

// A batch collects edits that can be evaluated together.
type batch struct {
	// effect names the children that each edit makes the operator write.
	effect string
	// removes is set if the edits take something away.
	removes bool
	edits   []edit
}

const (
	// maxBatch bounds the fields that one history changes.
	maxBatch = 200
	// Less is known about the fields of groups, so they are spread over up to mixedBatches histories of at least
	// minMixedBatch fields.
	mixedBatches, minMixedBatch = 6, 48
)

// collect adds an edit to the batch of its effect.
func (v *surveyor) collect(e edit, effect string) {
	h := e.history()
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
func (v *surveyor) queueBatches(priority history.Priority, least int) {
	for _, removals := range []bool{false, true} {
		for _, b := range v.batches {
			if b.removes != removals {
				continue
			}
			size := maxBatch
			if b.effect == mixedEffects {
				size = min(max(minMixedBatch, len(v.subject.Fields)/mixedBatches), maxBatch)
			}
			packed := pack(b.edits, size)
			b.edits = nil
			for _, combined := range packed {
				if max(len(combined.from), len(combined.to)) < least {
					b.edits = append(b.edits, combined)
				} else {
					v.queueCombined(priority, combined.history())
				}
			}
		}
	}
	v.batches = slices.DeleteFunc(v.batches, func(b *batch) bool { return len(b.edits) == 0 })
}

// queueCombined queues a history that changes many fields. If the schema, a webhook or the operator
// rejects their combination, each half of them gets a history.
func (v *surveyor) queueCombined(priority history.Priority, h history.History) {
	v.queueCombinedIn(v.subject.campaign.Shard, priority, h)
}

// queueCombinedIn is queueCombined for a shard. The shard that runs a history also runs its halves.
func (v *surveyor) queueCombinedIn(shard Shard, priority history.Priority, h history.History) {
	if v.costly && len(h.Paths()) > 1 {
		h.Limits = v.subject.creation.limits
	}
	v.subject.tryLater(priority, shard, h, func(_ *loop.T, r *simrun.Result) {
		if lacksVerdict(h, r) { // a loop may need fields of both halves
			whole := h
			whole.Limits = engine.Limits{}
			v.subject.queueHistory(history.Rare, whole)
		}
		if paths := h.Paths(); len(paths) > 1 && (r == nil || inputWasInvalid(r) || hasFatalFailure(r)) {
			if r != nil || !v.costly { // otherwise the fields still lack their first pass
				priority = max(priority, history.OtherSamples)
			}
			v.queueCombinedIn(Shard{}, priority, h.Only(paths[:len(paths)/2]))
			v.queueCombinedIn(Shard{}, priority, h.Only(paths[len(paths)/2:]))
		}
	})
}

func hasFatalFailure(r *simrun.Result) bool {
	return slices.ContainsFunc(r.Failed(), func(name string) bool { return slices.Contains(fatalChecks, name) })
}

// pack combines edits into as few as possible, of at most size fields each, in which no two interfere.
func pack(edits []edit, size int) (packed []edit) {
	var claims []*claim
	for _, e := range edits {
		all := slices.Concat(e.from, e.to)
		i := slices.IndexFunc(claims, func(c *claim) bool { return c.fields < size && c.allows(all) })
		if i < 0 {
			i, claims, packed = len(claims), append(claims, newClaim()), append(packed, edit{})
		}
		claims[i].add(all, true)
		claims[i].fields += max(len(e.from), len(e.to))
		packed[i].from, packed[i].to = append(packed[i].from, e.from...), append(packed[i].to, e.to...)
	}
	return packed
}

// A claim holds the paths that the edits of one history touch.
type claim struct {
	// exact holds each path, with its change if that merely enables another.
	exact map[string]*delta.Change
	// above holds the ancestors of those paths.
	above  map[string]bool
	fields int
}

func newClaim() *claim { return &claim{exact: map[string]*delta.Change{}, above: map[string]bool{}} }

func (c *claim) add(changes []delta.Change, own bool) {
	for i, change := range changes {
		c.exact[change.Path.String()] = nil
		if !own {
			c.exact[change.Path.String()] = &changes[i]
		}
		for p := change.Path.Parent(); len(p) > 0; p = p.Parent() {
			c.above[p.String()] = true
		}
		c.add(change.With, false)
	}
}

// allows reports whether the changes touch no claimed path. Several may need the same sibling, though.
func (c *claim) allows(changes []delta.Change) bool {
	for _, change := range changes {
		if c.touches(change.Path) {
			return false
		}
		for _, with := range change.With {
			if same := c.exact[with.Path.String()]; (same == nil || !reflect.DeepEqual(same.Value, with.Value)) && c.touches(with.Path) {
				return false
			}
		}
	}
	return true
}

func (c *claim) touches(path delta.Path) bool {
	for p := path; len(p) > 0; p = p.Parent() {
		if _, claimed := c.exact[p.String()]; claimed {
			return true
		}
	}
	return c.above[path.String()]
}
