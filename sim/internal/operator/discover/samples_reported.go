package discover

import (
	"fmt"
	"slices"
)

// useReported makes the objects of a bug report the only samples, if any is of a kind that has a sample. The report's
// other objects accompany them. An object that the API server would reject is left out, and named in Missing.
func (o *Operator) useReported(reported []Object) {
	o.repo.objects = slices.Concat(reported, o.repo.objects)
	var samples []Sample
	for _, object := range reported {
		ofKind := func(s Sample) bool { return s.GroupVersionKind().GroupKind() == object.GroupVersionKind().GroupKind() }
		if !slices.ContainsFunc(o.Samples, ofKind) || slices.ContainsFunc(samples, ofKind) {
			continue
		}
		if s, valid := o.SampleFrom(object); valid {
			samples = append(samples, s)
		} else {
			o.Missing = append(o.Missing, fmt.Sprintf("a valid %s in %s: %s is left out, because %s", object.GetKind(), object.From, object.GetName(), o.rejection(object)))
		}
	}
	if len(samples) > 0 {
		o.Samples = samples
	}
}

// rejection says why the API server would reject an object.
func (o *Operator) rejection(object Object) string {
	err := validateBuiltin(object)
	if i := slices.IndexFunc(o.CRDs, func(kind Object) bool { return definesKindOf(kind, object) }); i >= 0 {
		err = validateCustom(o.CRDs[i], toStorageVersion(o.CRDs[i], object))
	}
	if err == nil {
		return "its version is not served"
	}
	return err.Error()
}
