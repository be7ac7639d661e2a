package history

import "github.com/vmreplay/vmreplay/sim/internal/util/jsonobj"

// DeleteReference is the deletion of a Secret or ConfigMap that the object refers to.
type DeleteReference struct {
	// Index is the position in Target.References.
	Index int
	// Restored makes the user create it again after convergence.
	Restored bool
}

var _ = register(func(s *Subject) (all []Proposal) {
	for i := range min(len(s.References), maxReferences) {
		all = append(all,
			Proposal{History: Sequence(DeleteReference{Index: i}, Delete{}), Priority: Environment},
			Proposal{History: Sequence(DeleteReference{Index: i, Restored: true}), Priority: Environment},
		)
	}
	return all
})

func (d DeleteReference) perform(s *Script) {
	other := s.reference(d.Index)
	if other == nil {
		s.Unusable = true
		return
	}
	s.emit("reference-deleted", event{"delete": identify(other)})
	s.say("without-"+jsonobj.KindOf(other), "the user deletes the %s %s, which the %s refers to", jsonobj.KindOf(other), jsonobj.KeyOf(other), s.target.Kind())
	if d.Restored {
		s.delay = SettleTime
		s.emit("reference-restored", event{"apply": asNew(other)})
		s.say("restored", "the user creates it again")
	}
}
