package discover

import (
	"cmp"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/installations"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/workloads"
)

// maxOtherInstallations limits the result of OtherInstallations.
const maxOtherInstallations = 3

// An Alternative is an installation of the operator's program that Find did not choose.
type Alternative struct {
	// Source selects it in Options.Installation.
	Source string
	// More are the objects that only this installation has, apart from their namespaces.
	More []engine.Ref
}

// OtherInstallations proposes installations that have objects or arguments which the chosen installation lacks,
// such as an overlay that adds webhooks. The installations that keep most of the chosen objects come first, and
// among those the largest. If the README names the chosen installation, only those that keep all its objects count.
func (o *Operator) OtherInstallations() (others []Alternative) {
	names := workloads.NamesOf(o.repo.Dir, o.Programs[0].Dir)
	var values map[string]any
	if o.chart != nil {
		values = o.chart.values
	}
	all := slices.DeleteFunc(installations.All(o.repo, o.Programs[0].Dir, values), func(i *installations.Installation) bool {
		isPart := objects.HasRoles(o.chosen) && !objects.HasRoles(i.Objects) // a base or a patch of a kustomization
		ignoresValues := len(values) > 0 && i.Chart == ""
		return isPart || ignoresValues || i.Source == o.Source || i.Workload.Score <= 0 || programStartedBy(o.Programs, i.Workload.Container) > 0 || i.Workload.HasShellVariables()
	})
	lacks := func(i *installations.Installation) int { return len(missingFrom(i.Objects, o.chosen)) }
	all = slices.DeleteFunc(all, func(i *installations.Installation) bool {
		installations.DropSamples(o.repo, i)
		return o.Documented && lacks(i) > 0
	})
	slices.SortStableFunc(all, func(a, b *installations.Installation) int {
		return cmp.Or(cmp.Compare(lacks(a), lacks(b)), cmp.Compare(len(b.Objects), len(a.Objects)))
	})
	seen := [][]string{o.signature(o.chosen, names)}
	for _, i := range all {
		own := o.signature(i.Objects, names)
		isCovered := slices.ContainsFunc(seen, func(other []string) bool {
			return !slices.ContainsFunc(own, func(part string) bool { return !slices.Contains(other, part) })
		})
		if !isCovered && len(others) < maxOtherInstallations {
			seen, others = append(seen, own), append(others, Alternative{Source: i.Path(), More: missingFrom(o.chosen, i.Objects)})
		}
	}
	return others
}

// missingFrom returns references to the objects for which have holds no object of the same kind and name.
func missingFrom(have, wanted []objects.RepositoryObject) (all []engine.Ref) {
	for _, o := range wanted {
		if !slices.ContainsFunc(have, func(h objects.RepositoryObject) bool { return h.GetKind() == o.GetKind() && h.GetName() == o.GetName() }) {
			all = append(all, engine.Ref{Kind: o.GetKind(), Name: o.GetName()})
		}
	}
	return all
}

// signature lists what an installation gives the operator: its objects, arguments and variables. An installation
// whose signature is part of another is not worth a run.
func (o *Operator) signature(installed []objects.RepositoryObject, names *workloads.ProgramNames) (all []string) {
	served := objects.Filter(installed, func(object objects.RepositoryObject) bool {
		return object.GetKind() == objects.CRDKind || objects.IsServed(o.CRDs, object)
	})
	for _, ref := range missingFrom(nil, served) {
		if ref.Kind != "Namespace" {
			all = append(all, ref.Kind+" "+ref.Name)
		}
	}
	if w := workloads.Best(installed, names); w != nil {
		all = append(all, w.Container.Args...)
		for _, e := range w.Container.Env {
			all = append(all, e.Name+"="+e.Value)
		}
	}
	return all
}
