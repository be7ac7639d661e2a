package discover

import "cmp"

// A Sample is an example of a kind, and what its file has beside it.
type Sample struct {
	Object
	Synthesized bool // by the schema of its kind: the repository shows none
	Builtin     bool // it is of one of Kubernetes' own kinds, and asks for the operator's work
	// Field is the one for which it was made of another example: see referring.
	ReferenceField string
	Base           *Sample
	Related        []Object
	// Foreign are those of other projects' kinds: see Adopt.
	Foreign []Object
	// Before is what the last release showed, if that was something else.
	Previous *PreviousSpec

	Handler      string   // the process beside the operator that acts on it, if that is one: see Minds
	RuntimeCRD   *Object  // stands for the definition of its kind, if the operator makes that: see Defined
	alternatives []Sample // of its kind, for when this one gets nowhere: see Next
}

// Process returns the name of the process that reconciles the sample.
func (s *Sample) Process() string { return cmp.Or(s.Handler, ProgramName) }

// Next has the next example of the kind stand in the place of this one, if there is one.
func (s *Sample) Next() bool {
	if len(s.alternatives) == 0 {
		return false
	}
	next, rest := s.alternatives[0], s.alternatives[1:]
	*s = next
	s.alternatives = rest
	return true
}

// MoveTo moves the sample to another namespace, together with the related and foreign objects that
// share its namespace.
func (s *Sample) MoveTo(namespace string) {
	from := s.NamespaceOrDefault()
	for _, all := range [][]Object{s.Related, s.Foreign} {
		for i := range all {
			all[i].moveTo(from, namespace)
		}
	}
	s.moveTo(from, namespace)
}

// scope says which objects of an example have no namespace.
func (s *Sample) setScope(kinds []Object) {
	s.Cluster = isClusterScoped(kinds, s.Object)
	for i := range s.Related {
		s.Related[i].Cluster = isClusterScoped(kinds, s.Related[i])
	}
}
