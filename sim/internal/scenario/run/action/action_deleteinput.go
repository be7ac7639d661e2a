package action

import (
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
)

// DeleteInput is another client's deletion of an object that the operator reads, such as a child, a referenced Secret or
// a Node.
type DeleteInput struct {
	Input Input
	// Restored makes the user create the object again after convergence. That suits no child.
	Restored bool
}

var _ = register(func(s *Subject) (all []Proposal) {
	kinds := map[string]bool{}
	for _, child := range s.Children {
		p := Proposal{History: Sequence(DeleteInput{Input: Input{Manifest: child, IsChild: true}}), Priority: Children, Racy: len(all) == 0}
		if kinds[jsonobj.KindOf(child)] { // a watch usually covers all objects of a kind
			p.Priority = Environment
		}
		kinds[jsonobj.KindOf(child)] = true
		all = append(all, p)
	}
	for _, reference := range s.References[:min(len(s.References), maxReferences)] {
		in := Input{Manifest: reference}
		all = append(all,
			Proposal{History: Sequence(DeleteInput{Input: in}, Delete{}), Priority: Environment},
			Proposal{History: Sequence(DeleteInput{Input: in, Restored: true}), Priority: Environment},
		)
	}
	return all
})

func (d DeleteInput) perform(s *Script) {
	in := d.Input
	s.vary(in.Manifest, Deleted)
	if in.IsChild {
		if s.exists() {
			s.emit("child-deleted", event{"delete": identify(in.Manifest)})
			s.say("delete-child-"+in.Kind(), "another client deletes the %s", in)
		}
		return
	}
	s.emit("reference-deleted", event{"delete": identify(in.Manifest)})
	if state.Flatten(s.Initial).Names(jsonobj.String(in.Manifest, "metadata", "name")) {
		s.say("without-"+in.Kind(), "the user deletes the %s, which the %s refers to", in, s.target.Kind())
	} else {
		s.say("without-"+in.Kind(), "another client deletes the %s", in)
	}
	if d.Restored {
		s.delay = SettleTime
		for _, e := range creationOf(in.Manifest) {
			s.emit("reference-restored", e)
		}
		s.vary(in.Manifest, Undone)
		s.say("restored", "the user creates it again")
	}
}
