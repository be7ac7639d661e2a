package discover

import (
	"bytes"
	"cmp"
	"fmt"
	"math"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/locations"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/synthesis"
)

// chooseSamples returns the best valid sample of each of the own kinds among crds. If the repository has none it synthesizes
// one; those come last. withoutSample are the kinds for which that fails too.
func chooseSamples(repo *locations.Contents, own, crds []objects.RepositoryObject) (all []Sample, withoutSample []string) {
	foreign := foreignObjects(repo, crds)
	for _, kind := range own {
		var s Sample
		if found := sampleCandidates(repo, kind, foreign); len(found) > 0 {
			s.RepositoryObject, s.Related, s.Foreign = found[0], relatedObjects(repo, found[0], crds), foreign[found[0].From]
			for _, o := range found[1:] {
				s.alternatives = append(s.alternatives, Sample{RepositoryObject: o, Related: relatedObjects(repo, o, crds)})
			}
		} else if invented, ok := synthesis.SmallestValid(kind); ok {
			s = Sample{RepositoryObject: invented, Synthesized: true}
		} else {
			withoutSample = append(withoutSample, objects.DefinedKind(kind).Kind)
			continue
		}
		s.setScope(crds)
		for i := range s.alternatives {
			s.alternatives[i].setScope(crds)
		}
		all = append(all, s)
	}
	slices.SortStableFunc(all, func(a, b Sample) int {
		switch {
		case a.Synthesized == b.Synthesized:
			return 0
		case b.Synthesized:
			return -1
		}
		return 1
	})
	linkSamples(all, crds)
	return all, withoutSample
}

// maxSamplesPerKind is how many samples of one kind are kept: the best one and its alternatives.
const maxSamplesPerKind = 4

// sampleCandidates returns the valid samples of a kind, the best first. The file of a sample may also hold the sample's
// owner, of a kind from another project, which the operator may require. Such samples come first, and among them
// the ones with the fewest objects of other projects. Then location, specificity and size decide.
func sampleCandidates(repo *locations.Contents, kind objects.RepositoryObject, foreign map[string][]objects.RepositoryObject) (best []objects.RepositoryObject) {
	foreignCount := func(o objects.RepositoryObject) int {
		if all := foreign[o.From]; slices.ContainsFunc(all, func(f objects.RepositoryObject) bool {
			return repo.RBACGroups[f.GroupVersionKind().Group] && hasReference(f.Object["spec"], o.GetKind(), o.GetName())
		}) {
			return len(all)
		}
		return math.MaxInt
	}
	var found []objects.RepositoryObject
	for _, o := range repo.Objects {
		if objects.DefinesKindOf(kind, o) && !repo.LocateObject(o).IsInvalid() {
			o = objects.ToStorageVersion(kind, o)
			if o.Object["status"] != nil { // a sample with a status was copied from kubectl's output
				o.Unstructured = *o.DeepCopy()
				delete(o.Object, "status")
			}
			found = append(found, o)
		}
	}
	slices.SortFunc(found, func(a, b objects.RepositoryObject) int {
		return cmp.Or(cmp.Compare(foreignCount(a), foreignCount(b)), cmp.Compare(repo.LocateObject(a).Rank(), repo.LocateObject(b).Rank()), cmp.Compare(locations.Specificity(a), locations.Specificity(b)), cmp.Compare(objects.Size(a), objects.Size(b)), strings.Compare(a.From, b.From))
	})
	for _, o := range found {
		same := func(other objects.RepositoryObject) bool {
			return reflect.DeepEqual(other.Object["spec"], o.Object["spec"])
		}
		another := len(best) == 0 || len(foreign[o.From]) == 0 && !repo.LocateObject(o).IsProposal() && !slices.ContainsFunc(best, same)
		if len(best) < maxSamplesPerKind && another && objects.ValidateCustom(kind, o) == nil {
			best = append(best, o)
		}
	}
	return best
}

// relatedObjects returns the other objects in a sample's file, and those in its folder that the
// sample names, such as a Secret or the steps of a workflow. It skips objects that the API server
// does not serve or would reject. It also skips other objects of the sample's kind, unless the
// sample names them: the effects of two samples could not be told apart. The objects have no status.
func relatedObjects(repo *locations.Contents, sample objects.RepositoryObject, crds []objects.RepositoryObject) (all []objects.RepositoryObject) {
	text, _ := sample.MarshalJSON() // cannot fail: the object was decoded from JSON
	add := func(o objects.RepositoryObject) {
		same := objects.GroupKind(o) == objects.GroupKind(sample)
		named := o.GetName() != sample.GetName() && bytes.Contains(text, fmt.Appendf(nil, "%q", o.GetName()))
		near := filepath.Dir(o.From) == filepath.Dir(sample.From) && named && (objects.BuiltinResource(o) != nil || !same && sample.RefersTo(o))
		if !near && o.From != sample.From || repo.LocateObject(o).IsInvalid() && o.From != sample.From || same && !named || objects.Contains(all, &o) {
			return
		}
		if o, ok := objects.AsCreated(o, crds); ok && !lacksDriver(o) {
			all = append(all, o)
		}
	}
	for _, inSameFile := range []bool{true, false} { // objects in the sample's own file take precedence
		for _, o := range repo.Objects {
			if inSameFile == (o.From == sample.From) {
				add(o)
			}
		}
	}
	return all
}
