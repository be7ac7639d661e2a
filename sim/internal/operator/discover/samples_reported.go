package discover

import (
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
)

// reportedSamples returns the objects of a bug report as samples: the first valid object of each kind that has a
// sample in known. sampleFrom adds the objects that accompany each. missing names the objects that the API
// server would reject.
func reportedSamples(reported []objects.RepositoryObject, known []Sample, crds []objects.RepositoryObject, sampleFrom func(objects.RepositoryObject) (Sample, bool)) (samples []Sample, missing []string) {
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
func rejection(crds []objects.RepositoryObject, object objects.RepositoryObject) string {
	err := objects.ValidateBuiltin(object)
	if d, custom := objects.CRDFor(crds, object); custom {
		err = objects.ValidateCustom(d, objects.ToStorageVersion(d, object))
	}
	if err == nil {
		return "its version is not served"
	}
	return err.Error()
}
