package histories

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/workload/values"
)

// mixedEffects stands for the effect of any group that has one.
const mixedEffects = "*"

// maxRejectedGroup is the size up to which a group that a webhook rejects is split into single fields at once. Halving
// would save few edits, and take more waves.
const maxRejectedGroup = 8

// groupProbes returns about n probes that together change every mutable field. A field that has fields below it needs no
// edit of its own.
func (v *surveyor) groupProbes(n int) (all []probe) {
	fields, parents := v.subject.Fields, map[string]bool{}
	isSet := func(f *values.Field) bool { return !f.Immutable && len(f.Values) > 0 }
	for i := range fields {
		for p := fields[i].Path.Parent(); isSet(&fields[i]) && len(p) > 0; p = p.Parent() {
			parents[p.String()] = true
		}
	}
	var members []probe
	for i := range fields {
		switch f := &fields[i]; {
		case !isSet(f) || parents[f.Path.String()]:
		case f.Source == values.Guessed && len(all) < n/2: // it would probably spoil its group
			all = append(all, firstProbes(f)[0])
		default:
			members = append(members, firstProbes(f)[0])
		}
	}
	// Fields that the operator does not accept tend to share a parent, so neighbours spoil the fewest groups.
	slices.SortStableFunc(members, func(a, b probe) int { return strings.Compare(a.field.Path.String(), b.field.Path.String()) })
	var claims []*claim
	var groups [][]probe
	for _, p := range members {
		i := slices.IndexFunc(claims, func(c *claim) bool { return c.fields*n < len(members) && c.allows(p.states[0]) })
		if i < 0 {
			i, claims, groups = len(claims), append(claims, newClaim()), append(groups, nil)
		}
		claims[i].add(p.states[0], true)
		claims[i].fields++
		groups[i] = append(groups[i], p)
	}
	for _, group := range groups {
		all = append(all, v.join(group)...)
	}
	return all
}

// join returns the probe that makes the edits of all members at once, or several probes if the schema rejects that.
func (v *surveyor) join(members []probe) []probe {
	if len(members) == 1 {
		return members
	}
	group := probe{members: members, states: make([][]values.Change, 1)}
	for _, p := range members {
		group.states[0] = append(group.states[0], p.states[0]...)
	}
	if h := (edit{to: group.states[0]}).history(); h.Script(&v.subject.Target).Unusable {
		return v.halves(group)
	}
	return []probe{group}
}

// halves splits a group. A group of three becomes its members, because one half would probably be split again.
func (v *surveyor) halves(group probe) []probe {
	n := len(group.members)
	if n <= 3 {
		return group.members
	}
	return slices.Concat(v.join(group.members[:n/2]), v.join(group.members[n/2:]))
}

// collectProbe batches an edit of a probe. The fields of a group are batched one by one, so that a field which conflicts
// with another batch does not take its whole group along. A group already mixes fields with different effects, so
// telling the effects of groups apart would only cost histories.
func (v *surveyor) collectProbe(p probe, e edit, effect string) {
	if len(p.members) == 0 || e.from != nil {
		v.collect(e, effect)
		return
	}
	if effect != "" {
		effect = mixedEffects
	}
	b := v.batchFor(effect, false)
	for _, member := range p.members {
		b.edits = append(b.edits, edit{to: member.states[0]})
	}
}
