package behaviour

import (
	"cmp"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
)

// A RevisionDifferenceKey identifies a difference in every run that shows it.
type RevisionDifferenceKey struct {
	Kind, Field string
	Change      oracle.Change
	// Name is set for a whole object that only one revision has.
	Name string
}

// KeyOf returns the key of a difference.
func KeyOf(d oracle.Difference) RevisionDifferenceKey {
	k := RevisionDifferenceKey{Kind: d.Object.Kind, Field: d.Field, Change: d.Change}
	if d.Field == "" {
		k.Name = state.Role(d.Object.Name)
	}
	return k
}

// Differences returns how the objects of head differ from those of base. Expected holds the value in base.
func Differences(base, head oracle.State) []oracle.Difference {
	all := oracle.Compare(base, head, nil)
	// Compare lets some things be extra, such as a field of a status, but not be missing.
	for _, d := range oracle.Compare(head, base, nil) {
		d.Expected, d.Found = d.Found, d.Expected
		d.Change = cmp.Or(map[oracle.Change]oracle.Change{oracle.Missing: oracle.Extra, oracle.Extra: oracle.Missing}[d.Change], d.Change)
		if d.Change != oracle.Stuck && !slices.ContainsFunc(all, func(other oracle.Difference) bool { return same(d, other) }) {
			all = append(all, d)
		}
	}
	return all
}

func same(a, b oracle.Difference) bool {
	return KeyOf(a) == KeyOf(b) && state.Role(a.Object.Name) == state.Role(b.Object.Name)
}
