package discover

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
)

// A Focus selects the kinds that lead to some code.
type Focus struct {
	// Kinds come first, in this order.
	Kinds []string
	// Only leaves out all other kinds, if the repository has a sample of each of Kinds. Otherwise the realistic objects of a kind
	// may be those that the operator makes for another.
	Only bool
}

// Apply selects the operator's samples, and returns the kinds for which it has none.
// A sample that is left out still accompanies those that refer to it.
func (f Focus) Apply(o *Operator) (lacking []string) {
	if len(f.Kinds) == 0 {
		return nil
	}
	all := withSamplesOf(o, slices.Concat(o.Samples, o.spare), f.Kinds)
	var selected []Sample
	for _, kind := range f.Kinds {
		if !hasSampleOf(all, kind) {
			lacking = append(lacking, kind)
		}
		for _, s := range all {
			if s.GetKind() == kind && !slices.ContainsFunc(selected, func(other Sample) bool { return other.GroupVersionKind() == s.GroupVersionKind() }) {
				selected = append(selected, s)
			}
		}
	}
	if !f.Only || len(lacking) > 0 || slices.ContainsFunc(selected, func(s Sample) bool { return s.Synthesized }) {
		selected = append(selected, samplesExcept(o.Samples, selected)...)
	}
	setSamples(o, all, selected)
	return lacking
}

func setSamples(o *Operator, all, selected []Sample) {
	o.Samples, o.spare, o.Unselected = selected, samplesExcept(all, selected), unselectedKinds(all, selected)
}

// samplesExcept returns the samples of the kinds that others lacks.
func samplesExcept(all, others []Sample) []Sample {
	return slices.DeleteFunc(slices.Clone(all), func(s Sample) bool { return hasSampleOf(others, s.GetKind()) })
}

func hasSampleOf(samples []Sample, kind string) bool {
	return slices.ContainsFunc(samples, func(s Sample) bool { return strings.EqualFold(s.GetKind(), kind) })
}

// withSamplesOf adds a sample for each of some kinds that has none, such as a built-in kind or one of another project.
func withSamplesOf(o *Operator, samples []Sample, kinds []string) []Sample {
	for _, name := range kinds {
		kind, served := o.KindCalled(name)
		if !served || hasSampleOf(samples, kind.Kind) {
			continue
		}
		object, ok := prototypes{crds: o.CRDs, repo: o.repo}.prototype(kind, "example", -1) // supplied nodes count from 0
		if i := slices.IndexFunc(o.repo.Objects, func(m objects.RepositoryObject) bool {
			at := o.repo.LocateObject(m)
			return !kind.Custom && m.GroupVersionKind().GroupKind() == kind.GroupKind && at.IsSamples() && !at.IsInvalid() && objects.ValidateBuiltin(m) == nil
		}); i >= 0 {
			object, ok = objects.AsCreated(o.repo.Objects[i], o.CRDs)
		}
		if !ok {
			continue
		}
		if object.GetName() == "" {
			object.SetName("example")
		}
		if s, valid := o.SampleFrom(object); valid {
			if s.Synthesized = object.From == ""; s.Builtin {
				o.builtinCRDs = append(o.builtinCRDs, builtinCRD(object))
			}
			samples = append(samples, s)
		}
	}
	return samples
}
