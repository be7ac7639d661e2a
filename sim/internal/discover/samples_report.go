package discover

import (
	"fmt"
	"slices"
	"strings"
)

// unusableSamples explains why files in a samples folder were not used, for the kinds that have no
// other sample. Otherwise their author could not tell why a sample was synthesized.
func (repo *repository) unusableSamples(kinds []Object, samples []Sample) (all []string) {
	for _, kind := range kinds {
		if slices.ContainsFunc(samples, func(s Sample) bool { return !s.Synthesized && definesKindOf(kind, s.Object) }) {
			continue
		}
		for _, o := range repo.objects {
			if !definesKindOf(kind, o) || !repo.locateObject(o).isSamples() || repo.locateObject(o).isInvalid() {
				continue
			}
			if err := validateCustom(kind, toStorageVersion(kind, o)); err != nil {
				all = append(all, fmt.Sprintf("a %s that the server takes: it refuses that of %s: %v", o.GetKind(), o.From, err))
				break
			}
		}
	}
	return append(all, repo.syntaxErrors...)
}

// reportSamples adds messages about synthesized, unusable and absent samples to Missing.
func (o *Operator) reportSamples(faulty, bare []string) {
	var madeUp []string
	for _, s := range o.Samples {
		if s.Synthesized {
			madeUp = append(madeUp, s.GetKind())
		}
	}
	if len(madeUp) > 0 {
		o.Missing = append(o.Missing, fmt.Sprintf("an example of %s: the smallest objects that their schemas allow are made up; better ones go into config/samples", strings.Join(madeUp, ", ")))
	}
	o.Missing = append(o.Missing, faulty...)
	if len(bare) > 0 {
		o.Missing = append(o.Missing, fmt.Sprintf("examples of %s: put them into config/samples", strings.Join(bare, ", ")))
	}
}
