package behaviour

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
)

// A match is one object on both sides, each at some moment. A side that lacks the object has nil.
type match struct {
	objects [2]*state.Object
	when    [2]moment
	role    engine.Ref
	// counts holds how many objects have the role, and isGone reports that the objects are about to be deleted.
	counts [2]int
	isGone bool
}

func (m *match) isSettled() bool { return m.when[base].isSettled && m.when[head].isSettled }

// compareObjects compares the objects before each action at which both operators are idle, at the end, and before their deletion.
func (p *pair) compareObjects() {
	old, now := p.sides[base], p.sides[head]
	lives := [2]map[string][]*state.Object{old.byRole(old.ledger.Objects), now.byRole(now.ledger.Objects)}
	for i := range p.common {
		if when := [2]moment{old.phases[i].end, now.phases[i].end}; when[base].isIdle && when[head].isIdle && (!p.isAligned || i < p.common-1) {
			p.compareStates(when, lives)
		}
	}
	if !p.hasParted {
		p.compareStates([2]moment{old.end(), now.end()}, lives)
	}
	for _, role := range keysOf(lives) {
		if p.isAligned {
			p.compareLives([2][]*state.Object{lives[base][role], lives[head][role]})
		}
	}
	slices.SortStableFunc(p.found, func(a, b *RevisionDifference) int { return rank(a) - rank(b) })
}

// rank puts whole objects before fields, and a status last, because it follows from the rest.
func rank(d *RevisionDifference) int {
	switch {
	case d.Change == oracle.Stuck || state.IsStatus(d.Field):
		return 3
	case strings.HasPrefix(d.Field, "metadata."):
		return 2
	}
	return min(len(d.Field), 1)
}

// byRole groups objects by their names without generated parts, each group in the order of creation.
func (r *recording) byRole(objects []*state.Object) map[string][]*state.Object {
	all := map[string][]*state.Object{}
	for _, o := range slices.SortedStableFunc(slices.Values(objects), func(a, b *state.Object) int { return cmp.Compare(a.Created(), b.Created()) }) {
		role := r.roles[o.Ref].String()
		all[role] = append(all[role], o)
	}
	return all
}

func (p *pair) compareStates(when [2]moment, lives [2]map[string][]*state.Object) {
	var states [2]oracle.State
	var groups [2]map[string][]*state.Object
	for side, r := range p.sides {
		states[side] = r.ledger.Before(when[side].step)
		groups[side] = r.byRole(states[side].Sorted())
	}
	for _, role := range keysOf(groups) {
		for _, m := range p.matches([2][]*state.Object{groups[base][role], groups[head][role]}) {
			m.when = when
			if lacks := slices.Index(m.objects[:], nil); lacks < 0 {
				p.compareFields(m)
			} else if p.absenceCounts(m, lacks, lives[lacks][role]) {
				p.addAbsence(m, lacks)
			}
		}
	}
	if when[base].isSettled && when[head].isSettled && len(states[head].NewTroubles(states[base])) > 0 {
		for _, d := range oracle.Compare(states[base], states[head], p.waivers) {
			if d.Change == oracle.Stuck && len(p.found) > 0 { // some write explains it, and names may be drawn
				p.add(p.sides[head].roles[d.Object].String(), &RevisionDifference{Aspect: Objects, Difference: d, At: when[head].at, Incidental: true})
			}
		}
	}
}

// matches pairs the objects of one role, the most similar first, because a refactoring may create them in another order.
func (p *pair) matches(groups [2][]*state.Object) (all []*match) {
	const maxCandidates = 16 // an operator in a loop may create thousands
	var candidates [][3]int
	for i, before := range groups[base] {
		for j := max(0, i-maxCandidates); j < min(len(groups[head]), i+maxCandidates); j++ {
			distance := 0
			if len(groups[base])+len(groups[head]) > 2 {
				distance = len(p.differingFields([2]*state.Object{before, groups[head][j]}))
			}
			candidates = append(candidates, [3]int{distance, i, j})
		}
	}
	slices.SortStableFunc(candidates, func(a, b [3]int) int { return a[0] - b[0] })
	taken := sets.Set[*state.Object]{}
	add := func(side int, objects [2]*state.Object) {
		if !taken.HasAny(objects[:]...) {
			taken.Insert(objects[:]...).Delete(nil)
			all = append(all, &match{objects: objects, role: p.sides[side].roles[objects[side].Ref], counts: [2]int{len(groups[base]), len(groups[head])}})
		}
	}
	for _, c := range candidates {
		add(head, [2]*state.Object{groups[base][c[1]], groups[head][c[2]]})
	}
	for side, group := range groups {
		for _, o := range group {
			var alone [2]*state.Object
			alone[side] = o
			add(side, alone)
		}
	}
	return all
}

// absenceCounts reports whether the operator answers for an object that one side lacks. lives are the objects with that role
// which the side has at any time.
func (p *pair) absenceCounts(m *match, lacks int, lives []*state.Object) bool {
	o := m.objects[1-lacks]
	gone := slices.IndexFunc(lives, func(life *state.Object) bool { return life.Deleted < m.when[lacks].step })
	if gone < 0 {
		return o.Creator() == state.ByOperator && o.Created() >= p.sides[1-lacks].From && m.when[lacks].isIdle
	}
	isOperators := o.IsWrittenByOperator() || lives[gone].IsWrittenByOperator() || lives[gone].IsDeletedByOperator()
	return isOperators && m.when[base].isIdle && m.when[head].isIdle
}

func (p *pair) addAbsence(m *match, lacks int) {
	if p.isWaived(m.role.Kind, "") {
		return
	}
	d := &RevisionDifference{Aspect: Objects, At: m.when[head].at, Fragile: !m.isSettled() || m.counts[lacks] > 0} // a stale cache may double an object
	d.Object, d.Change = m.objects[1-lacks].Ref, [2]oracle.Change{oracle.Extra, oracle.Missing}[lacks]
	d.pin = p.pinExistence(m)
	p.add(m.role.String(), d)
}

// compareLives compares all objects that ever had one role. A spec deletes its objects before it ends, and an object that is
// created again looks like one that has stayed.
func (p *pair) compareLives(lives [2][]*state.Object) {
	more := base
	if len(lives[head]) > len(lives[base]) {
		more = head
	}
	first, fewer := lives[more][0], len(lives[1-more])
	role := p.sides[more].roles[first.Ref]
	switch {
	case len(lives[more]) == fewer:
		p.compareDeleted(lives)
	case p.isWaived(role.Kind, "") || !p.isEvidence(more, lives[more][fewer].Created()):
	case fewer == 0:
		if first.Creator() == state.ByOperator && first.Created() >= p.sides[more].From && first.Deleted != state.Never {
			m := &match{role: role, isGone: true}
			m.objects[more], m.counts[more] = first, 1
			p.addAbsence(m, 1-more)
		}
	case deletions(lives[more]) > deletions(lives[1-more]):
		d := &RevisionDifference{Aspect: Objects, Fragile: true}
		d.Object, d.Change = first.Ref, oracle.Recreated
		d.Expected, d.Found = "is created "+times(len(lives[base])), "is created "+times(len(lives[head]))
		p.add(fmt.Sprint(role, " ", more), d)
	}
}

func deletions(lives []*state.Object) (n int) {
	for _, o := range lives {
		if o.IsDeletedByOperator() {
			n++
		}
	}
	return n
}

func times(n int) string {
	return cmp.Or(map[int]string{0: "never", 1: "once", 2: "twice"}[n], fmt.Sprint(n, " times"))
}

// compareDeleted compares objects as they were when their deletion began.
func (p *pair) compareDeleted(lives [2][]*state.Object) {
	var last [2][]*state.Object
	for side, all := range lives {
		for _, o := range all {
			then := *o
			for len(then.Revisions) > 1 && then.Terminating() {
				then.Deleted, then.Revisions = then.Last().Step, then.Revisions[:len(then.Revisions)-1]
			}
			if then.Deleted != state.Never {
				last[side] = append(last[side], &then)
			}
		}
	}
	if len(last[base]) != len(last[head]) {
		return
	}
	for _, m := range p.matches(last) {
		if m.isGone = true; !slices.Contains(m.objects[:], nil) {
			m.when = [2]moment{p.sides[base].momentBefore(m.objects[base].Deleted), p.sides[head].momentBefore(m.objects[head].Deleted)}
			p.compareFields(m)
		}
	}
}
