package discover

import (
	"cmp"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
)

// A Sample is an object that a user might create, with the objects that accompany it.
type Sample struct {
	objects.RepositoryObject
	Synthesized bool // the sample was generated from the CRD's schema, because the repository has none
	Builtin     bool // the sample is of a built-in kind and has a label or annotation that the operator acts on
	// ReferenceField is set in a copy that ReferenceVariants made of the sample Base. It is the
	// path of the added field, which refers to a Secret or ConfigMap.
	ReferenceField string
	Base           *Sample
	// Related are the objects that are created together with the sample: other objects of its file,
	// and objects that it refers to.
	Related []objects.RepositoryObject
	// Foreign are the objects in the sample's file whose kinds belong to other projects; see
	// Operator.SetForeignOwners. It also holds the initial objects that Sample.Add supplies.
	Foreign []objects.RepositoryObject
	// Omitted are the kinds and names of the objects without which the sample gets further; see Omit.
	Omitted []engine.Ref
	// RenamedFrom is the name that the sample has in the repository, if ProposeNames has changed it. AddedLabels are
	// the labels that it lacks there.
	RenamedFrom string
	AddedLabels map[string]string
	// PodsFinish makes the pods that are not restarted always succeed, as those of a Job do.
	PodsFinish bool
	// Previous is the spec that the sample had in the previous release, if that was different.
	Previous *PreviousSpec
	// Mode is the mode in which the sample's scenarios run the operator, or nil; see InMode.
	Mode *Mode

	Handler      string                    // the name of the secondary process that reconciles the sample, or "" for the operator's main process
	RuntimeCRD   *objects.RepositoryObject // a placeholder for the sample's CRD if the operator creates it at run time; see Operator.SampleOfRuntimeKind
	alternatives []Sample                  // other samples of its kind; see Next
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

// MoveTo moves the sample to another namespace, together with those objects in s.Related and
// s.Foreign that share its namespace.
func (s *Sample) MoveTo(namespace string) {
	from := s.NamespaceOrDefault()
	s.Related, s.Foreign = slices.Clone(s.Related), slices.Clone(s.Foreign) // copies of the sample share these lists
	for _, all := range [][]objects.RepositoryObject{s.Related, s.Foreign} {
		for i := range all {
			all[i].MoveBetween(from, namespace)
		}
	}
	s.MoveBetween(from, namespace)
}

// setScope sets Cluster on the sample and its related objects.
func (s *Sample) setScope(crds []objects.RepositoryObject) {
	s.Cluster = objects.IsClusterScoped(crds, s.RepositoryObject)
	for i := range s.Related {
		s.Related[i].Cluster = objects.IsClusterScoped(crds, s.Related[i])
	}
}
