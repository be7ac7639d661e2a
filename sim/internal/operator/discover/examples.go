package discover

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/locations"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
)

// Examples returns the objects in the repository's samples, docs, tests and test data, the best
// sources first. Custom resources are in their storage version, and have no status. The objects are
// not validated, but those that are meant to be rejected and those in proposals are left out.
func (o *Operator) Examples() (all []objects.RepositoryObject) {
	if o.repo == nil {
		return nil
	}
	if o.testData == nil {
		o.testData = new(o.repo.TestData())
	}
	ranks := map[string]int{}
	for _, example := range slices.Concat(o.repo.Objects, *o.testData) {
		at := o.repo.LocateObject(example)
		if example.GetKind() == objects.CRDKind || example.GetName() == "" || at.IsInvalid() || at.IsProposal() {
			continue
		}
		ranks[example.From] = at.Rank()
		if at.Has("testdata") {
			ranks[example.From] = locations.FileLocation("tests/").Rank()
		}
		example.Object = maps.Clone(example.Object)
		delete(example.Object, "status")
		all = append(all, example)
	}
	slices.SortStableFunc(all, func(a, b objects.RepositoryObject) int { return cmp.Compare(ranks[a.From], ranks[b.From]) })
	return all
}

// GoSources returns the paths of the operator's Go files, without tests, examples and generated code.
func (o *Operator) GoSources() []string {
	if o.repo == nil {
		return nil
	}
	return o.repo.GoSources()
}

// SampleFrom returns one of the Examples as a sample with its related objects, or false if the API
// server would reject it.
func (o *Operator) SampleFrom(example objects.RepositoryObject) (Sample, bool) {
	d, custom := objects.CRDFor(o.CRDs, example)
	s := Sample{RepositoryObject: example, Builtin: !custom}
	if s.Builtin {
		if objects.BuiltinResource(example) == nil || objects.ValidateBuiltin(example) != nil {
			return s, false
		}
	} else if s.RepositoryObject = objects.ToStorageVersion(d, example); objects.ValidateCustom(d, s.RepositoryObject) != nil {
		return s, false
	}
	s.Unstructured = *s.DeepCopy()
	s.Related = relatedObjects(o.repo, s.RepositoryObject, o.CRDs)
	s.setScope(o.CRDs)
	for k := range o.Samples {
		if other := &o.Samples[k]; other.GetKind() != s.GetKind() && s.dependsOn(other) {
			s.addRelated(other)
		}
	}
	return s, true
}

// IsCommonKey reports whether a label or annotation key belongs to Kubernetes or a deployment tool,
// and so is not addressed to an operator.
func IsCommonKey(key string) bool {
	domain, _, _ := strings.Cut(key, "/")
	return slices.Contains(commonKeyDomains, domain)
}

// NewStorageClass returns a StorageClass for which the simulated cluster provisions volumes.
func NewStorageClass(name string) map[string]any { return newStorageClass(name).Object }
