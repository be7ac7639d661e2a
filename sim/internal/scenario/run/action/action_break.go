package action

import "github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"

// Invalid values that are invalid for the same reason mostly take the same path through an operator, so
// only the first of them gets a high priority.
var _ = register(func(s *Subject) (all []Proposal) {
	tried := map[delta.Flaw]int{}
	for _, f := range s.Fields {
		for _, bad := range f.Bad {
			created := Proposal{History: Sequence(Revert{}).From(bad.FieldChange), Priority: FieldDetails}
			edited := Proposal{History: Sequence(Edit{[]delta.FieldChange{bad.FieldChange}}, Revert{}), Priority: Rare}
			tried[bad.Reason]++
			switch tried[bad.Reason] {
			case 1:
				created.Priority, created.Racy, edited.Priority = Corrections, true, MoreFields
			case 2:
				created.Priority = OtherSamples
			}
			all = append(all, created, edited)
		}
	}
	return all
})
