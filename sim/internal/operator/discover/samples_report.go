package discover

import (
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/locations"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
)

// unusableSamples explains why files in a samples folder were not used, for the kinds that have no
// other sample. Otherwise their author could not tell why a sample was synthesized. If some kinds
// are chosen, it leaves out the samples of others.
func unusableSamples(repo *locations.Contents, crds []objects.RepositoryObject, samples []Sample, chosen []string) (all []string) {
	for _, kind := range crds {
		if slices.ContainsFunc(samples, func(s Sample) bool { return !s.Synthesized && objects.DefinesKindOf(kind, s.RepositoryObject) }) {
			continue
		}
		for _, o := range repo.Objects {
			if objects.DefinedKind(kind).Group != objects.GroupKind(o).Group || !repo.LocateObject(o).IsSamples() || repo.LocateObject(o).IsInvalid() {
				continue
			}
			if len(chosen) > 0 && !slices.ContainsFunc(chosen, func(name string) bool { return strings.EqualFold(name, o.GetKind()) }) {
				continue
			}
			if !objects.IsServed(crds, o) {
				all = append(all, fmt.Sprintf("a CRD for the kind %q, which the sample in %s uses", o.GetKind(), o.From))
			}
			if !objects.DefinesKindOf(kind, o) {
				continue
			}
			if err := objects.ValidateCustom(kind, objects.ToStorageVersion(kind, o)); err != nil {
				all = append(all, fmt.Sprintf("a valid sample of %s: the one in %s is invalid: %v", o.GetKind(), o.From, err))
				break
			}
		}
	}
	return append(all, repo.SyntaxErrors...)
}

// sampleMessages returns the messages for Operator.Missing about synthesized, unusable and absent samples.
func sampleMessages(samples []Sample, unusable, withoutSample []string) (missing []string) {
	var synthesized []string
	for _, s := range samples {
		if s.Synthesized {
			synthesized = append(synthesized, s.GetKind())
		}
	}
	if len(synthesized) > 0 {
		missing = append(missing, fmt.Sprintf("a sample of %s: vmreplay synthesized a minimal one from the schema. Add a realistic sample to config/samples", strings.Join(synthesized, ", ")))
	}
	missing = append(missing, unusable...)
	if len(withoutSample) > 0 {
		missing = append(missing, fmt.Sprintf("a sample of %s, and none could be synthesized: add one to config/samples", strings.Join(withoutSample, ", ")))
	}
	return missing
}
