package installations

import (
	"cmp"
	"path"
	"path/filepath"
	"slices"
	"strings"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/locations"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/repofile"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/workloads"
)

// orNamesake returns the installation usual, which may be nil, if its workload matches the program or the user has
// named it. Otherwise it looks among usual and the others for a workload whose image or container is named after the
// project. A product may run one image with several subcommands, whose names all lower the score. The workload with
// roles for the repository's CRDs is then the operator.
func (s installationSearch) orNamesake(usual *Installation, others []*Installation) *Installation {
	if s.program.Deployment != "" || usual != nil && (usual.Workload.Score > 0 || hasRolesForCRDs(s.repo, usual)) {
		return usual
	}
	if usual != nil {
		others = append([]*Installation{usual}, others...)
	}
	var all []*Installation
	for _, i := range others {
		all = append(all, s.namesakes(i)...)
	}
	exampleRank := func(i *Installation) int {
		if s.repo.Locate(i.Path()).IsExample() {
			return 1
		}
		return 0
	}
	slices.SortStableFunc(all, func(a, b *Installation) int {
		return cmp.Or(cmp.Compare(exampleRank(a), exampleRank(b)), cmp.Compare(b.Workload.Score, a.Workload.Score), repofile.CompareDepth(filepath.Dir(a.Path()), filepath.Dir(b.Path())))
	})
	if i := slices.IndexFunc(all, func(i *Installation) bool { return hasRolesForCRDs(s.repo, i) }); i >= 0 {
		return all[i]
	}
	if usual == nil && len(all) > 0 {
		return all[0]
	}
	return usual
}

// namesakes returns a copy of an installation for each of its workloads that is named after the project.
func (s installationSearch) namesakes(i *Installation) (all []*Installation) {
	for _, w := range workloads.In(i.Objects) {
		image, _, _ := strings.Cut(path.Base(w.Container.Image), ":")
		if w.Object.From != i.Workload.Object.From || !isProjectName(s.repo, image) && !isProjectName(s.repo, w.Container.Name) {
			continue // the workload of another file has an installation of its own
		}
		variant := *i
		if w.Deployment.Name != i.Workload.Deployment.Name || w.Container.Name != i.Workload.Container.Name {
			w.Score, variant.Workload = s.program.Score(w.Deployment.Name, w.Container), w
		}
		all = append(all, &variant)
	}
	return all
}

// isProjectName reports whether a name has all words of the project's name, apart from words such as "operator".
func isProjectName(repo *locations.Contents, name string) bool {
	return slices.ContainsFunc(repo.ProjectNames, func(project string) bool {
		own := slices.DeleteFunc(repofile.Words(project), workloads.IsOperatorWord)
		return len(own) > 0 && !slices.ContainsFunc(own, func(word string) bool { return !slices.Contains(repofile.Words(name), word) })
	})
}

// hasRolesForCRDs reports whether the ServiceAccount of an installation's workload is bound to a role that names the
// API group of one of the repository's CRDs. The role may be in a file that is applied separately.
func hasRolesForCRDs(repo *locations.Contents, i *Installation) bool {
	known := slices.Concat(i.Objects, repo.Objects)
	crds := objects.Filter(known, func(o objects.RepositoryObject) bool { return o.GetKind() == objects.CRDKind })
	account := cmp.Or(i.Workload.Deployment.Spec.Template.Spec.ServiceAccountName, "default")
	isAccount := func(s rbacv1.Subject) bool { return s.Kind == rbacv1.ServiceAccountKind && s.Name == account }
	for _, o := range known {
		var binding rbacv1.RoleBinding
		if !o.IsRBAC() || runtime.DefaultUnstructuredConverter.FromUnstructured(o.Object, &binding) != nil || !slices.ContainsFunc(binding.Subjects, isAccount) {
			continue
		}
		roles := objects.Filter(known, func(role objects.RepositoryObject) bool {
			return role.GetKind() == binding.RoleRef.Kind && role.GetName() == binding.RoleRef.Name
		})
		for _, rule := range objects.RoleRules(roles) {
			if slices.ContainsFunc(crds, func(d objects.RepositoryObject) bool {
				return objects.DefinedKind(d).Group != "" && slices.Contains(rule.APIGroups, objects.DefinedKind(d).Group)
			}) {
				return true
			}
		}
	}
	return false
}
