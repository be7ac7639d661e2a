package history

import "github.com/vmreplay/vmreplay/sim/internal/util/jsonobj"

// DeleteChild is another client's deletion of an object that the operator created.
type DeleteChild struct{ Child map[string]any }

var _ = register(func(s *Subject) (all []Proposal) {
	kinds := map[string]bool{}
	for _, child := range s.Children {
		p := Proposal{History: Sequence(DeleteChild{child}), Priority: Children, Racy: len(all) == 0}
		if kinds[jsonobj.KindOf(child)] { // a watch usually covers all objects of a kind
			p.Priority = Environment
		}
		kinds[jsonobj.KindOf(child)] = true
		all = append(all, p)
	}
	return all
})

func (d DeleteChild) perform(s *Script) {
	if s.exists() {
		s.emit("child-deleted", event{"delete": identify(d.Child)})
		s.say("delete-child-"+jsonobj.KindOf(d.Child), "another client deletes the %s %s", jsonobj.KindOf(d.Child), jsonobj.KeyOf(d.Child))
	}
}
