package discover

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/locations"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/olm"
)

// addBundleSamples adds the alm-examples of the bundles to repo.objects, for the kinds that have no other valid sample.
func addBundleSamples(repo *locations.Contents, crds []objects.RepositoryObject) {
	for _, v := range olm.Bundles(repo.Objects) {
		for _, example := range v.Examples() {
			if slices.ContainsFunc(crds, func(kind objects.RepositoryObject) bool {
				return objects.DefinesKindOf(kind, example) && !hasSample(repo, kind)
			}) {
				repo.Objects = append(repo.Objects, example)
			}
		}
	}
}

// hasSample reports whether the repository has a valid object of the kind that a CRD defines.
func hasSample(repo *locations.Contents, kind objects.RepositoryObject) bool {
	return len(sampleCandidates(repo, kind, nil)) > 0
}
