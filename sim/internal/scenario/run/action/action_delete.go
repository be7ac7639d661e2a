package action

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// Delete is the user's deletion of the object.
type Delete struct {
	// Propagation is "" for the default, which is in the background.
	Propagation metav1.DeletionPropagation
}

var _ = register(func(*Subject) []Proposal {
	return []Proposal{
		{History: Sequence(Delete{}), Priority: Deletions, Racy: true},
		{History: Sequence(Delete{metav1.DeletePropagationForeground}), Priority: Deletions, Racy: true},
		{History: Sequence(Delete{metav1.DeletePropagationOrphan}), Priority: Environment},
	}
})

func (d Delete) perform(s *Script) {
	if !s.exists() {
		return
	}
	deletion := identify(s.current)
	if d.Propagation != "" {
		deletion["propagation"] = string(d.Propagation)
	}
	s.emit("deleted", event{"delete": deletion})
	switch kind := s.target.Kind(); d.Propagation {
	case metav1.DeletePropagationForeground:
		s.say("delete-foreground", "the user deletes the %s in the foreground", kind)
	case metav1.DeletePropagationOrphan:
		s.say("delete-orphan", "the user deletes the %s and orphans its children", kind)
	default:
		s.say("delete", "the user deletes the %s", kind)
	}
	s.current = nil
}
