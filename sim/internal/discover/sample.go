package discover

import "cmp"

// A Sample is an object that a user might create, with the objects that accompany it.
type Sample struct {
	Object
	Synthesized bool // it was generated from the schema, because the repository has no sample
	Builtin     bool // it is of a built-in kind and has a label or annotation that the operator acts on
	// ReferenceField is the path of the field that a variant adds to Base; see ReferenceVariants.
	ReferenceField string
	Base           *Sample
	// Related are created together with it: other objects of its file, and objects that it refers to.
	Related []Object
	// Foreign are the objects in its file whose kinds belong to other projects; see
	// Operator.SetForeignOwners.
	Foreign []Object
	// Previous is the spec that it had in the previous release, if that was different.
	Previous *PreviousSpec

	Handler      string   // the companion that reconciles it, or "" for the operator's main process
	RuntimeCRD   *Object  // a placeholder for its CRD if the operator creates that; see Operator.SampleOfRuntimeKind
	alternatives []Sample // other samples of its kind; see Next
}

// Process returns the name of the process that reconciles the sample.
func (s *Sample) Process() string { return cmp.Or(s.Handler, ProgramName) }

// Next replaces the sample with the next best one of its kind, and reports whether there was one.
// It is for samples with which the operator makes no progress.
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

// setScope sets Cluster on the sample and its related objects.
func (s *Sample) setScope(crds []Object) {
	s.Cluster = isClusterScoped(crds, s.Object)
	for i := range s.Related {
		s.Related[i].Cluster = isClusterScoped(crds, s.Related[i])
	}
}
