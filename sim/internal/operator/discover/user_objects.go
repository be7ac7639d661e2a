package discover

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/crd"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
)

// Install adds an object of the user's to the installation, or a CRD to the CRDs. The object replaces those with its name,
// also among the objects that come with the samples. Install fails if the API server would reject the object. It accepts
// an object of an unknown kind, because a run may yet show that the operator needs the kind's CRD.
func Install(o *Operator, object objects.RepositoryObject) error {
	if object.GetKind() == objects.CRDKind {
		_, err := crd.Define(object.Object)
		o.CRDs = append(slices.DeleteFunc(o.CRDs, func(d objects.RepositoryObject) bool { return d.GetName() == object.GetName() }), object)
		return err
	}
	object.Cluster = objects.IsClusterScoped(o.CRDs, object)
	object.Object = object.Manifest()
	if err := validateObject(o, object); err != nil {
		return err
	}
	o.Installed = append(slices.DeleteFunc(o.Installed, func(other objects.RepositoryObject) bool {
		return other.GetKind() == object.GetKind() && other.GetName() == object.GetName() && (object.Cluster || cmp.Or(other.GetNamespace(), o.Pod.Namespace) == object.GetNamespace())
	}), object)
	for i := range o.Samples {
		o.Samples[i].leaveOut(&object)
	}
	for i := range o.spare {
		o.spare[i].leaveOut(&object)
	}
	return nil
}

// validateObject returns the error with which the API server would reject an object. It accepts any object of an unknown group.
func validateObject(o *Operator, object objects.RepositoryObject) error {
	kind := object.GroupVersionKind().GroupKind()
	if d, custom := objects.FindCRD(o.CRDs, kind); custom {
		return objects.ValidateCustom(d, object)
	}
	if objects.BuiltinResource(object) == nil && objects.IsBuiltinGroup(kind.Group) {
		return fmt.Errorf("%s has no kind %s", object.GetAPIVersion(), kind.Kind)
	}
	return objects.ValidateBuiltin(object)
}

// leaveOut removes an object from those that come with the sample and its alternatives.
func (s *Sample) leaveOut(object *objects.RepositoryObject) {
	is := func(other objects.RepositoryObject) bool { return other.Ref() == object.Ref() }
	s.Related, s.Foreign = slices.DeleteFunc(slices.Clone(s.Related), is), slices.DeleteFunc(slices.Clone(s.Foreign), is)
	for i := range s.alternatives {
		s.alternatives[i].leaveOut(object)
	}
}

// UseSample makes an object the only sample of its kind. file holds all the objects of its file. A sample of a further
// kind is added only if add is set.
func UseSample(o *Operator, object objects.RepositoryObject, file []objects.RepositoryObject, add bool) error {
	for _, other := range file {
		if err := validateObject(o, other); err != nil && other.Ref() != object.Ref() {
			return fmt.Errorf("its file has the %s %s: %w", other.GetKind(), other.GetName(), err)
		}
	}
	if !slices.ContainsFunc(o.repo.Objects, func(known objects.RepositoryObject) bool { return known.From == object.From }) { // discovery skips some folders
		o.repo.Objects = append(o.repo.Objects, file...)
	}
	if !objects.IsServed(o.CRDs, object) {
		return fmt.Errorf("the repository has no CRD for the kind %s of %s", object.GetKind(), object.GetAPIVersion())
	}
	s, valid := o.SampleFrom(object)
	if !valid {
		return errors.New(rejection(o.CRDs, object))
	}
	switch i := slices.IndexFunc(o.Samples, func(other Sample) bool {
		return other.GroupVersionKind().GroupKind() == s.GroupVersionKind().GroupKind()
	}); {
	case i >= 0:
		o.Samples[i] = s
	case s.Builtin:
		return fmt.Errorf("%s is a built-in kind, and the operator has no sample of it to replace: select the kind with --kind", s.GetKind())
	case add:
		o.Samples = append(o.Samples, s)
	}
	return nil
}

// SampleAmong returns the object of a file that is its sample: the last one of a kind that has a sample, because a
// file usually has an object after those that it refers to.
func SampleAmong(o *Operator, all []objects.RepositoryObject) objects.RepositoryObject {
	for _, object := range slices.Backward(all) {
		if slices.ContainsFunc(o.Samples, func(s Sample) bool { return s.GetKind() == object.GetKind() }) {
			return object
		}
	}
	return all[len(all)-1]
}
