package discover

import (
	"fmt"
	"slices"
)

// reportedSamples returns the objects of a bug report as samples: the first valid object of each kind that has a
// sample in known. sampleFrom adds the objects that accompany each. missing names the objects that the API
// server would reject.
func reportedSamples(reported []RepositoryObject, known []Sample, crds []RepositoryObject, sampleFrom func(RepositoryObject) (Sample, bool)) (samples []Sample, missing []string) {
	for _, object := range reported {
		ofKind := func(s Sample) bool { return s.GroupVersionKind().GroupKind() == object.GroupVersionKind().GroupKind() }
		if !slices.ContainsFunc(known, ofKind) || slices.ContainsFunc(samples, ofKind) {
			continue
		}
		if s, valid := sampleFrom(object); valid {
			samples = append(samples, s)
		} else {
			missing = append(missing, fmt.Sprintf("a valid %s in %s: %s is left out, because %s", object.GetKind(), object.From, object.GetName(), rejection(crds, object)))
		}
	}
	return samples, missing
}

// rejection says why the API server would reject an object.
func rejection(crds []RepositoryObject, object RepositoryObject) string {
	err := validateBuiltin(object)
	if d, custom := crdFor(crds, object); custom {
		err = validateCustom(d, toStorageVersion(d, object))
	}
	if err == nil {
		return "its version is not served"
	}
	return err.Error()
}
