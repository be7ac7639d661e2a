package action

import "github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"

// Withhold is the user's failure to create one of the object's dependencies before the object. It can only be the
// first action of a history.
type Withhold struct {
	// Index is the position in Target.Dependencies.
	Index int
	// Late makes the user create the dependency after convergence. The run must then end as if the dependency had
	// been there from the start. Otherwise the dependency stays missing.
	Late bool
}

// A Dependency is an object that normally exists before the target is created.
type Dependency struct {
	Manifest map[string]any
	// TestedLate reports that a named scenario creates just this object late, so that no history needs to.
	TestedLate bool
}

// LateEvent is the name of a timeline event that creates a dependency too late. The reference run creates that object
// before the first custom resource. An object that a spec names needs no such event name, but the oracles cannot
// recognize one that is selected by labels, or whose name only the operator knows.
const LateEvent = "arrives-late"

// maxDependencies is how many dependencies get histories.
const maxDependencies = 6

var _ = register(func(s *Subject) (all []Proposal) {
	for i, d := range s.Dependencies[:min(len(s.Dependencies), maxDependencies)] {
		// No end state is right for an object that lacks a dependency. The Interval turns the oracles off, and
		// leaves the checks for panics and loops.
		absent := History{Steps: []Step{{Action: Withhold{Index: i}}}, Interval: SettleTime}
		all = append(all, Proposal{History: absent, Priority: Dependencies})
		if !d.TestedLate {
			all = append(all, Proposal{History: Sequence(Withhold{Index: i, Late: true}), Priority: Children})
		}
	}
	return all
})

func (w Withhold) perform(s *Script) {
	if w.Index >= len(s.target.Dependencies) || len(s.Starts) > 1 || len(s.Events) > 0 {
		s.Unusable = true
		return
	}
	other := s.target.Dependencies[w.Index].Manifest
	if w.Late {
		Arrive{SuppliedObject{Manifest: other}}.perform(s)
		return
	}
	s.leaveOut(other)
	s.vary(other, Absent)
	s.say("lacking-"+jsonobj.KindOf(other), "the %s, which goes with the %s, is never created", nameOf(other), s.target.Kind())
}
