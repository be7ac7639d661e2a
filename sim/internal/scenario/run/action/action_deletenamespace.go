package action

import "k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

// DeleteNamespace is the user's deletion of the object's namespace.
type DeleteNamespace struct{}

// ownNamespace holds the object in a history that deletes its namespace. The namespace of a sample is
// often "default", which cannot be deleted, or holds the operator too.
const ownNamespace = "doomed"

var _ = register(func(s *Subject) []Proposal {
	if namespace := (&unstructured.Unstructured{Object: s.Manifest}).GetNamespace(); namespace == "" || !s.Movable {
		return nil
	}
	return []Proposal{{History: Sequence(DeleteNamespace{}), Priority: Environment}}
})

func (DeleteNamespace) perform(s *Script) {
	s.Unusable = s.Unusable || len(s.Events) > 0 || len(s.Objects) > 0 // earlier events and objects name the old namespace
	if !s.exists() {
		return
	}
	namespace := map[string]any{"apiVersion": "v1", "kind": "Namespace", "metadata": map[string]any{"name": ownNamespace}}
	s.Namespace = ownNamespace
	s.Objects = append(s.Objects, namespace)
	s.current = nil
	s.emit("namespace-deleted", event{"delete": identify(namespace)})
	s.say("delete-namespace", "the user deletes the namespace of the %s", s.target.Kind())
}
