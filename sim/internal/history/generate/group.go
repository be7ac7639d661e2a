package generate

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// mixedEffects stands for the effect of any group that has one.
const mixedEffects = "*"

// groupProbes returns about n probes that together change every mutable field. A field that has fields below it needs no
// edit of its own.
func (v *surveyor) groupProbes(n int) (all []probe) {
	fields, parents := v.subject.Fields, map[string]bool{}
	isSet := func(f *delta.FieldChanges) bool { return !f.Immutable && len(f.Values) > 0 }
	for i := range fields {
		for p := fields[i].Path.Parent(); isSet(&fields[i]) && len(p) > 0; p = p.Parent() {
			parents[p.String()] = true
		}
	}
	var members []probe
	for i := range fields {
		switch f := &fields[i]; {
		case !isSet(f) || parents[f.Path.String()]:
		case f.Source == delta.Guessed && len(all) < n/2: // it would probably spoil its group
			all = append(all, firstProbes(f)[0])
		default:
			members = append(members, firstProbes(f)[0])
		}
	}
	// Fields that the operator does not accept tend to share a parent, so neighbours spoil the fewest groups.
	slices.SortStableFunc(members, func(a, b probe) int { return strings.Compare(a.field.Path.String(), b.field.Path.String()) })
	var claims []delta.ClaimedPaths
	var groups [][]probe
	i := -1
	for k, p := range members {
		// A group may grow to twice its size in order to keep a block whole.
		if k == 0 || !v.shareBlock(members[k-1], p) || claims[i].Fields*n >= 2*len(members) || !claims[i].Allows(p.states[0]) {
			i = slices.IndexFunc(claims, func(c delta.ClaimedPaths) bool { return c.Fields*n < len(members) && c.Allows(p.states[0]) })
		}
		if i < 0 {
			i, claims, groups = len(claims), append(claims, delta.ClaimedPaths{}), append(groups, nil)
		}
		claims[i].Add(p.states[0], 1)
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
	group := probe{members: members, states: make([][]delta.FieldChange, 1)}
	for _, p := range members {
		group.states[0] = append(group.states[0], p.states[0]...)
	}
	if h := (action.Transition{To: group.states[0]}).History(); h.Script(&v.subject.Target).Unusable {
		return v.halves(group)
	}
	return []probe{group}
}

// maxRejectedGroup is the number of parts up to which a group is split into all of them at once if its rejection names no field.
// Halving would save few edits, and take more waves.
const maxRejectedGroup = 8

// splitRejected returns the probes that follow a rejected group. A rejection usually names the fields at fault, as in
// "spec.restore: Forbidden", and the other members can then stay together.
func (v *surveyor) splitRejected(group probe, rejection string) []probe {
	var others []probe
	for _, p := range group.members {
		if isNamed(p.field.Path, rejection) {
			v.subject.Tally.Skipped[Rejected]++
			v.createInstead(p.states[0])
		} else {
			others = append(others, p)
		}
	}
	switch n := len(others); {
	case n == 0:
		return nil
	case n < len(group.members):
		return v.join(others)
	}
	return v.split(group, maxRejectedGroup)
}

// isNamed reports whether a rejection is about a field, or about a block of the spec around that field.
func isNamed(path delta.Path, rejection string) bool {
	for ; len(path) > 1; path = path.Parent() {
		if strings.Contains(rejection, path.String()+": ") {
			return true
		}
	}
	return false
}

// shareBlock reports whether the fields of two probes are in the same block, and the sample lacks that block. Such fields
// often work only together, as a host and its port do.
func (v *surveyor) shareBlock(a, b probe) bool {
	block := a.field.Path.Parent()
	_, present := block.Get(v.subject.Manifest)
	return !present && block[0].Key == "spec" && slices.Equal(block, b.field.Path.Parent())
}

// parts divides the members of a group by their blocks or, if all are in one block, into single fields.
func (v *surveyor) parts(members []probe) (all [][]probe) {
	for i, p := range members {
		if i == 0 || !v.shareBlock(members[i-1], p) {
			all = append(all, nil)
		}
		all[len(all)-1] = append(all[len(all)-1], p)
	}
	if len(all) == 1 {
		return slices.Collect(slices.Chunk(members, 1))
	}
	return all
}

// split divides a group into its parts if it has at most few of them, and otherwise into halves.
func (v *surveyor) split(group probe, few int) (all []probe) {
	parts := v.parts(group.members)
	if n := len(parts); n > few {
		parts = [][]probe{slices.Concat(parts[:n/2]...), slices.Concat(parts[n/2:]...)}
	}
	for _, part := range parts {
		all = append(all, v.join(part)...)
	}
	return all
}

// halves splits a group. A group of three parts becomes those, because one half would probably be split again.
func (v *surveyor) halves(group probe) []probe { return v.split(group, 3) }

// collectProbe batches an edit of a probe. The fields of a group are batched one by one, so that a field which conflicts
// with another batch does not take its whole group along. A group already mixes fields with different effects, so
// telling the effects of groups apart would only cost histories.
func (v *surveyor) collectProbe(p probe, e action.Transition, effect string) {
	if len(p.members) == 0 || e.From != nil {
		v.collect(e, effect)
		return
	}
	if effect != "" {
		effect = mixedEffects
	}
	b := v.batchFor(effect, false)
	for _, member := range p.members {
		b.edits = append(b.edits, action.Transition{To: member.states[0]})
	}
}
