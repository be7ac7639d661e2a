package discover

import (
	"cmp"
	"path"
	"path/filepath"
	"slices"
	"strings"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// orNamesake returns the installation usual, which may be nil, if its workload matches the program or the user has
// named it. Otherwise it looks among usual and the others for a workload whose image or container is named after the
// project. A product may run one image with several subcommands, whose names all lower the score. The workload with
// roles for the repository's CRDs is then the operator.
func (s installationSearch) orNamesake(usual *installation, others []*installation) *installation {
	if s.program.deployment != "" || usual != nil && (usual.workload.score > 0 || hasRolesForCRDs(s.repo, usual)) {
		return usual
	}
	if usual != nil {
		others = append([]*installation{usual}, others...)
	}
	var all []*installation
	for _, i := range others {
		all = append(all, s.namesakes(i)...)
	}
	exampleRank := func(i *installation) int {
		if s.repo.locate(i.path()).isExample() {
			return 1
		}
		return 0
	}
	slices.SortStableFunc(all, func(a, b *installation) int {
		return cmp.Or(cmp.Compare(exampleRank(a), exampleRank(b)), cmp.Compare(b.workload.score, a.workload.score), compareDepth(filepath.Dir(a.path()), filepath.Dir(b.path())))
	})
	if i := slices.IndexFunc(all, func(i *installation) bool { return hasRolesForCRDs(s.repo, i) }); i >= 0 {
		return all[i]
	}
	if usual == nil && len(all) > 0 {
		return all[0]
	}
	return usual
}

// namesakes returns a copy of an installation for each of its workloads that is named after the project.
func (s installationSearch) namesakes(i *installation) (all []*installation) {
	for _, w := range workloads(i.objects) {
		image, _, _ := strings.Cut(path.Base(w.container.Image), ":")
		if w.object.From != i.workload.object.From || !isProjectName(s.repo, image) && !isProjectName(s.repo, w.container.Name) {
			continue // the workload of another file has an installation of its own
		}
		variant := *i
		if w.deployment.Name != i.workload.deployment.Name || w.container.Name != i.workload.container.Name {
			w.score, variant.workload = s.program.score(w.deployment.Name, w.container), w
		}
		all = append(all, &variant)
	}
	return all
}

// isProjectName reports whether a name has all words of the project's name, apart from operatorWords.
func isProjectName(repo *repository, name string) bool {
	return slices.ContainsFunc(repo.projectNames, func(project string) bool {
		own := slices.DeleteFunc(words(project), func(word string) bool { return slices.Contains(operatorWords, word) })
		return len(own) > 0 && !slices.ContainsFunc(own, func(word string) bool { return !slices.Contains(words(name), word) })
	})
}

// hasRolesForCRDs reports whether the ServiceAccount of an installation's workload is bound to a role that names the
// API group of one of the repository's CRDs. The role may be in a file that is applied separately.
func hasRolesForCRDs(repo *repository, i *installation) bool {
	objects := slices.Concat(i.objects, repo.objects)
	crds := filterObjects(objects, func(o RepositoryObject) bool { return o.GetKind() == crdKind })
	account := cmp.Or(i.workload.deployment.Spec.Template.Spec.ServiceAccountName, "default")
	isAccount := func(s rbacv1.Subject) bool { return s.Kind == rbacv1.ServiceAccountKind && s.Name == account }
	for _, o := range objects {
		var binding rbacv1.RoleBinding
		if !o.IsRBAC() || runtime.DefaultUnstructuredConverter.FromUnstructured(o.Object, &binding) != nil || !slices.ContainsFunc(binding.Subjects, isAccount) {
			continue
		}
		roles := filterObjects(objects, func(role RepositoryObject) bool {
			return role.GetKind() == binding.RoleRef.Kind && role.GetName() == binding.RoleRef.Name
		})
		for _, rule := range roleRules(roles) {
			if slices.ContainsFunc(crds, func(d RepositoryObject) bool {
				return definedKind(d).Group != "" && slices.Contains(rule.APIGroups, definedKind(d).Group)
			}) {
				return true
			}
		}
	}
	return false
}
