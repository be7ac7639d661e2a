package cause

import (
	"cmp"
	"maps"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
	"github.com/vmreplay/vmreplay/sim/internal/finding/ids"
)

// dataKinds are the kinds whose deletion loses data that no controller can create again.
var dataKinds = []string{"PersistentVolumeClaim", "PersistentVolume", "Secret", "Namespace"}

// extraWrite diagnoses a write that the operator should not make.
func (q *inquiry) extraWrite(i int) Diagnosis {
	s := &q.Run.Trace.Steps[i]
	if created(s) != nil {
		return q.duplicate(i)
	}
	d := Diagnosis{Mark: keyInquiry{q}.named(q.program.markRequest(s, Writes), s), Rank: consequence.Violates}
	if d.Mark.Key != "" {
		d.Mark.Stale = kindsOf(staleObjects(q.Run.Trace.Steps[:i], s.Point.Process)).String()
	}
	if site := q.program.site(q.program.stack(s)); site.File != "" {
		d.Mistake = Mistake{ids.Writes, site.name(), requestName(s)}
	}
	if s.Point.Requested().Verb == "delete" && slices.Contains(dataKinds, s.Point.Kind) {
		d.Rank = consequence.DataLoss
	}
	return d
}

// surplus diagnoses the step broke, after which there are too many objects of a kind. The object of that
// step may be a needed one that merely came last. If the operator has created several objects with
// generated names, surplus therefore blames the newest of those.
func (q *inquiry) surplus(broke int) Diagnosis {
	kind := q.steps[broke].Point.Kind
	alive := map[engine.Ref]int{}
	for i := range q.steps[:broke+1] {
		s := &q.steps[i]
		for _, c := range s.Changes {
			if c.After == nil {
				delete(alive, c.Ref)
			} else if c.Before == nil && c.Ref.Kind == kind && q.program.isWrite(s) && s.Point.Object != c.Ref.Key() {
				alive[c.Ref] = i
			}
		}
	}
	if len(alive) > 1 {
		broke = slices.Max(slices.Collect(maps.Values(alive)))
	}
	return q.duplicate(broke)
}

// duplicate diagnoses a step that creates an object too many.
func (q *inquiry) duplicate(i int) Diagnosis {
	steps := q.Run.Trace.Steps
	s := &steps[i]
	site := q.program.site(q.program.stack(s))
	d := Diagnosis{Mark: q.program.markRequest(s, Writes), Rank: consequence.NeverRecovers}
	if slices.ContainsFunc(steps[i:], func(later engine.Step) bool {
		return later.Point.Verb == "delete" && later.Point.Kind == s.Point.Kind && q.program.isWrite(&later) && !later.Failed()
	}) {
		d.Rank = consequence.Wasteful
	}
	if site.File == "" {
		return d
	}
	d.Mistake = Mistake{ids.Duplicates, site.name(), s.Point.Kind}
	stale := staleObjects(steps[:i], s.Point.Process)
	failed := omissionInquiry{q}.newFailure(i)
	if failed != nil {
		d.Mark.Failed = requestName(failed)
	} else {
		d.Mark.Stale = kindsOf(stale).String()
	}
	lacksObject := slices.Contains(slices.Collect(maps.Values(stale)), false)
	interrupted := slices.ContainsFunc(q.Faults, func(f engine.Fault) bool { return f.Effect != nil })
	if interrupted && !lacksObject && created(s) != nil && q.createsInTwoSteps(site, s.Point.Kind) {
		abandons := Mistake{ids.Abandons, d.Mistake.Where, d.Mistake.What}
		if s.Point.Object != created(s).Key() { // a fixed name would correct both this failure and that of a stale cache
			d.Former = abandons
		} else {
			d.Mistake = abandons
		}
	}
	return d
}

// createsInTwoSteps reports whether, in the passing run, the next write of the reconciler after it creates
// an object of the kind at site is another create. If a fault separates the two creates, the first object
// is left behind, even with a fresh cache.
func (q *inquiry) createsInTwoSteps(site frame, kind string) bool {
	if q.Passing == nil {
		return false
	}
	var reconciler frame
	for i := range q.Passing.Trace.Steps {
		switch s := &q.Passing.Trace.Steps[i]; {
		case !q.program.isWrite(s):
		case created(s) != nil && s.Point.Kind == kind && q.program.site(q.program.stack(s)) == site:
			reconciler = q.program.reconcilerOf(s)
		case reconciler.File != "" && q.program.isFrom(s, reconciler):
			return created(s) != nil
		}
	}
	return false
}

// loopWindow is how many writes before the failure show what a loop repeats.
const loopWindow = 60

// loop diagnoses an operator that keeps writing. Several checks can notice the same loop, each at a
// different write. To give them all one ID, loop chooses among the repeated writes itself: it prefers a
// write that changes an object, then a write of a status, and last a write that changes nothing.
func (q *inquiry) loop() Diagnosis {
	type repeated struct {
		name                          string
		last, count, changes, creates int
	}
	byName, most := map[string]*repeated{}, 0
	for i, seen := len(q.steps)-1, 0; i >= 0 && seen < loopWindow; i-- {
		if s := &q.steps[i]; q.program.isWrite(s) {
			name := requestName(s)
			r := cmp.Or(byName[name], &repeated{name: name, last: i})
			byName[name] = r
			r.count++
			r.changes += len(s.Changes)
			seen++
			most = max(most, r.count)
			if created(s) != nil {
				r.creates++
			}
		}
	}
	all := slices.DeleteFunc(slices.Collect(maps.Values(byName)), func(r *repeated) bool { return 3*r.count < most })
	if len(all) == 0 {
		return Diagnosis{Rank: consequence.Wasteful}
	}
	order := func(r *repeated) int {
		switch {
		case 2*r.changes < r.count:
			return 2
		case q.steps[r.last].Point.Detail == "status":
			return 1
		}
		return 0
	}
	r := slices.MinFunc(all, func(a, b *repeated) int { return cmp.Or(cmp.Compare(order(a), order(b)), cmp.Compare(a.name, b.name)) })
	s := &q.steps[r.last]
	if 2*r.creates > r.count && byName["delete "+s.Point.Kind] == nil {
		return q.duplicate(r.last)
	}
	m := Mistake{ids.Repeats, q.program.reconcilerOf(s).name(), r.name}
	if order(r) == 2 {
		m.Class = ids.RepeatsNoOp
	}
	return Diagnosis{Mistake: m, Mark: q.program.markRequest(s, Repeats), Rank: consequence.Wasteful}
}
