package workload

import "github.com/vmreplay/vmreplay/sim/internal/values"

// maxEarlyBreaks is how many bad values with the same reason are tried before the other fields.
const maxEarlyBreaks = 2

var _ = register(func(s *Subject) (all []Proposal) {
	tried := map[any]int{}
	for _, f := range s.Fields {
		for _, bad := range f.Bad {
			tried[bad.Reason]++
			priority := Corrections
			if tried[bad.Reason] > maxEarlyBreaks {
				priority = FieldDetails
			}
			all = append(all, Corrected(bad.Change, priority, tried[bad.Reason] == 1)...)
		}
	}
	return all
})

// Corrected returns the histories in which the user corrects a value that cannot work: one in which the
// object is created with it, and one in which a working object gets it.
func Corrected(bad values.Change, priority Priority, racy bool) []Proposal {
	return []Proposal{
		{History: Sequence(Revert{}).From(bad), Priority: priority, Racy: racy},
		{History: Sequence(Edit{[]values.Change{bad}}, Revert{}), Priority: max(priority, Environment)},
	}
}
