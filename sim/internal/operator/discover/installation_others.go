package discover

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/engine"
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
	names := o.repo.namesOf(&o.Programs[0])
	search := installationSearch{repo: o.repo, program: names}
	if o.chart != nil {
		search.values = o.chart.values
	}
	all := slices.DeleteFunc(search.installations(), func(i *installation) bool {
		isPart := hasRoles(o.chosen) && !hasRoles(i.objects) // a base or a patch of a kustomization
		ignoresValues := len(search.values) > 0 && i.chart == ""
		return isPart || ignoresValues || i.source == o.Source || i.workload.score <= 0 || programStartedBy(o.Programs, i.workload.container) > 0 || i.workload.hasShellVariables()
	})
	lacks := func(i *installation) int { return len(missingFrom(i.objects, o.chosen)) }
	all = slices.DeleteFunc(all, func(i *installation) bool {
		o.repo.dropSamples(i)
		return o.Documented && lacks(i) > 0
	})
	slices.SortStableFunc(all, func(a, b *installation) int {
		return cmp.Or(cmp.Compare(lacks(a), lacks(b)), cmp.Compare(len(b.objects), len(a.objects)))
	})
	seen := [][]string{o.signature(o.chosen, names)}
	for _, i := range all {
		own := o.signature(i.objects, names)
		isCovered := slices.ContainsFunc(seen, func(other []string) bool {
			return !slices.ContainsFunc(own, func(part string) bool { return !slices.Contains(other, part) })
		})
		if !isCovered && len(others) < maxOtherInstallations {
			seen, others = append(seen, own), append(others, Alternative{Source: i.path(), More: missingFrom(o.chosen, i.objects)})
		}
	}
	return others
}

// missingFrom returns references to the objects for which have holds no object of the same kind and name.
func missingFrom(have, objects []RepositoryObject) (all []engine.Ref) {
	for _, o := range objects {
		if !slices.ContainsFunc(have, func(h RepositoryObject) bool { return h.GetKind() == o.GetKind() && h.GetName() == o.GetName() }) {
			all = append(all, engine.Ref{Kind: o.GetKind(), Name: o.GetName()})
		}
	}
	return all
}

// signature lists what an installation gives the operator: its objects, arguments and variables. An installation
// whose signature is part of another is not worth a run.
func (o *Operator) signature(objects []RepositoryObject, names *programNames) (all []string) {
	served := filterObjects(objects, func(object RepositoryObject) bool { return object.GetKind() == crdKind || isServed(o.CRDs, object) })
	for _, ref := range missingFrom(nil, served) {
		if ref.Kind != "Namespace" {
			all = append(all, ref.Kind+" "+ref.Name)
		}
	}
	if w := bestWorkload(objects, names); w != nil {
		all = append(all, w.container.Args...)
		for _, e := range w.container.Env {
			all = append(all, e.Name+"="+e.Value)
		}
	}
	return all
}

// installations returns every kustomization, manifest, chart and OLM bundle outside the examples that has a workload.
func (s installationSearch) installations() (all []*installation) {
	folders := s.repo.withoutExamples(s.repo.kustomizations)
	slices.SortFunc(folders, compareDepth)
	for _, folder := range folders[:min(len(folders), maxKustomizations)] {
		if i := s.kustomization(folder); i != nil {
			all = append(all, i)
		}
	}
	charts, _ := s.chartInstallations()
	plain, _ := s.plainInstallations()
	return slices.Concat(all, plain, charts, s.bundleInstallations())
}

// kustomization returns the installation of a folder, or nil if it has no workload.
func (s installationSearch) kustomization(folder string) *installation {
	objects, omitted, _ := buildKustomization(s.repo.dir, folder) // a folder that cannot be built has no objects
	w := bestWorkload(objects, s.program)
	if w == nil {
		return nil
	}
	return &installation{source: folder, objects: objects, workload: w, missing: omitted, partial: len(omitted) > 0}
}

// path returns the folder or file of an installation.
func (i *installation) path() string {
	if i.plain {
		return i.workload.object.From
	}
	return cmp.Or(i.chart, i.source)
}

// installationAt returns the installation in a folder or file, which may be an example.
func (s installationSearch) installationAt(path string) (*installation, error) {
	if slices.Contains(s.repo.kustomizations, path) {
		if i := s.kustomization(path); i != nil {
			return i, nil
		}
	}
	own, fallbacks := s.plainInstallations()
	charts, _ := s.chartInstallations()
	for _, i := range slices.Concat(own, fallbacks, charts) {
		if i.path() == path {
			return i, nil
		}
	}
	if i := s.bundleAt(path); i != nil {
		return i, nil
	}
	var paths []string
	for _, i := range s.installations() {
		paths = append(paths, i.path())
	}
	return nil, fmt.Errorf("--installation: expected a kustomization, chart or manifest of the repository with a Deployment or StatefulSet, found %q; the repository has: %s", path, cmp.Or(strings.Join(paths, ", "), "none"))
}
