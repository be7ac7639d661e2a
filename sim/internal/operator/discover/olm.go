package discover

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/version"
)

const csvKind = "ClusterServiceVersion"

// A serviceVersion is a ClusterServiceVersion, from which the Operator Lifecycle Manager (OLM) derives the objects
// that run an operator. Together with the other manifests of its folder it forms a bundle.
type serviceVersion struct {
	file     string
	Metadata struct {
		Name        string
		Annotations map[string]any // hand-written ones are not always strings
	}
	Spec struct {
		Version      string
		InstallModes []olmInstallMode
		Install      struct {
			Spec struct {
				Deployments []struct {
					Name  string
					Label map[string]string
					Spec  appsv1.DeploymentSpec
				}
				Permissions, ClusterPermissions []olmPermission
			}
		}
		WebhookDefinitions    []olmWebhook
		APIServiceDefinitions struct{ Owned []olmAPIService }
	}
}

// An olmInstallMode says whether the operator can watch one kind of set of namespaces.
type olmInstallMode struct {
	Type      string
	Supported bool
}

// An olmAPIService is an aggregated API that a Deployment of the bundle serves.
type olmAPIService struct{ DeploymentName string }

// An olmPermission gives rules to a ServiceAccount.
type olmPermission struct {
	ServiceAccountName string
	Rules              []rbacv1.PolicyRule
}

// serviceVersions returns the ClusterServiceVersions in the repository's manifests, the newest first.
func serviceVersions(repo *repository) (all []*serviceVersion) {
	for _, o := range repo.objects {
		if o.GetKind() != csvKind || !isManifest(o.From) {
			continue
		}
		text, _ := o.MarshalJSON() // cannot fail: the object was decoded from JSON
		if v := (&serviceVersion{file: o.From}); json.Unmarshal(text, v) == nil {
			all = append(all, v)
		}
	}
	slices.SortStableFunc(all, func(a, b *serviceVersion) int {
		switch x, y := a.version(), b.version(); {
		case y.LessThan(x):
			return -1
		case x.LessThan(y):
			return 1
		}
		return compareDepth(a.file, b.file)
	})
	return all
}

// version returns the bundle's version. A placeholder counts as the oldest.
func (v *serviceVersion) version() *version.Version {
	if parsed, err := version.ParseSemantic(v.Spec.Version); err == nil {
		return parsed
	}
	return version.MustParseSemantic("0.0.0")
}

// name returns the operator's name, without the version.
func (v *serviceVersion) name() string {
	name, _, _ := strings.Cut(v.Metadata.Name, ".")
	return name
}

func (v *serviceVersion) annotation(key string) string {
	text, _ := v.Metadata.Annotations[key].(string)
	return text
}

// namespace returns the suggested namespace, or the one in which OLM installs operators for all namespaces.
func (v *serviceVersion) namespace() string {
	return cmp.Or(v.annotation("operatorframework.io/suggested-namespace"), "operators")
}

// targets returns the namespaces that the operator is installed for, or nil for all. OLM refuses a mode that the bundle
// does not support. ok is false if the bundle lists modes and supports none.
func (v *serviceVersion) targets() (namespaces []string, ok bool) {
	supports := func(mode string) bool { return slices.Contains(v.Spec.InstallModes, olmInstallMode{mode, true}) }
	switch {
	case supports("AllNamespaces"):
		return nil, true
	case supports("OwnNamespace"):
		return []string{v.namespace()}, true
	case supports("SingleNamespace"):
		return []string{"default"}, true
	case supports("MultiNamespace"):
		return []string{"default", "watched"}, true
	}
	return nil, len(v.Spec.InstallModes) == 0
}

// bundleInstallations returns the newest bundle of each operator, outside the examples.
func (s installationSearch) bundleInstallations() (all []*installation) {
	seen := map[string]bool{}
	for _, v := range serviceVersions(s.repo) {
		if seen[v.name()] || s.repo.locate(filepath.Dir(v.file)).isExample() {
			continue
		}
		if i := s.bundle(v); i != nil {
			seen[v.name()], all = true, append(all, i)
		}
	}
	return all
}

// bundleAt returns the newest bundle in a file, in a folder or in a folder directly below it, such as "manifests".
// It returns nil if there is none.
func (s installationSearch) bundleAt(path string) *installation {
	for _, v := range serviceVersions(s.repo) {
		if folder := filepath.Dir(v.file); path == v.file || path == folder || path == filepath.Dir(folder) {
			if i := s.bundle(v); i != nil {
				return i
			}
		}
	}
	return nil
}

// bundle returns the installation of a bundle, or nil if it has no workload, like the base from which a bundle is
// generated.
func (s installationSearch) bundle(v *serviceVersion) *installation {
	objects := v.deployments()
	w := bestWorkload(objects, s.program)
	if w == nil {
		return nil
	}
	for _, o := range s.repo.folderManifests(v.file) {
		if o.GetKind() == csvKind {
			continue
		}
		if served := builtinResource(o); served != nil && served.Namespaced {
			o.Unstructured = *o.DeepCopy()
			o.SetNamespace(v.namespace())
		}
		objects = append(objects, v.withConversion(o))
	}
	for _, o := range slices.Concat(v.permissions(), v.webhooks()) {
		if !containsObject(objects, &o) {
			objects = append(objects, o)
		}
	}
	i := &installation{source: v.file, objects: objects, workload: w}
	if _, ok := v.targets(); !ok {
		i.missing = []string{"a supported entry in the installModes of " + v.file + ": OLM would refuse the bundle, which is installed for all namespaces here"}
	}
	return i
}

// object returns an object that OLM creates for the bundle. fields are those besides the type and the metadata.
func (v *serviceVersion) object(apiVersion, kind, name string, fields map[string]any) RepositoryObject {
	content := map[string]any{"apiVersion": apiVersion, "kind": kind, "metadata": map[string]any{"name": name}}
	maps.Copy(content, fields)
	o := RepositoryObject{From: v.file}
	text, _ := json.Marshal(content) // cannot fail, here or below: the fields were decoded from JSON
	_ = o.UnmarshalJSON(text)
	if served := builtinResource(o); served != nil && served.Namespaced {
		o.SetNamespace(v.namespace())
	}
	return o
}

// deployments returns the bundle's Deployments, with the annotations, the variable and the certificate that OLM adds.
func (v *serviceVersion) deployments() (all []RepositoryObject) {
	targets, _ := v.targets()
	for _, d := range v.Spec.Install.Spec.Deployments {
		d.Spec = *d.Spec.DeepCopy()
		pod := &d.Spec.Template.Spec
		for i := range pod.Containers {
			pod.Containers[i].Env = append(pod.Containers[i].Env, corev1.EnvVar{Name: "OPERATOR_CONDITION_NAME", Value: v.Metadata.Name})
		}
		v.mountCertificate(d.Name, pod)
		metav1.SetMetaDataAnnotation(&d.Spec.Template.ObjectMeta, "olm.targetNamespaces", strings.Join(targets, ","))
		metav1.SetMetaDataAnnotation(&d.Spec.Template.ObjectMeta, "olm.operatorNamespace", v.namespace())
		o := v.object("apps/v1", "Deployment", d.Name, map[string]any{"spec": d.Spec})
		o.SetLabels(d.Label)
		all = append(all, o)
	}
	return all
}

// permissions returns the bundle's ServiceAccounts, roles and bindings. The rules for the operator's own namespace hold
// in its target namespaces too. If those are all, OLM also lets the operator read namespaces.
func (v *serviceVersion) permissions() (all []RepositoryObject) {
	spec := v.Spec.Install.Spec
	targets, _ := v.targets()
	numbered := func(i int) string { return fmt.Sprintf("%s-%d", v.name(), i+1) }
	clusterWide := slices.Clone(spec.ClusterPermissions)
	for i, p := range spec.Permissions {
		for _, namespace := range append([]string{v.namespace()}, targets...) {
			all = append(all, v.grant("Role", namespace, numbered(i), p.Rules, p.ServiceAccountName)...)
		}
		if targets == nil {
			p.Rules = append(slices.Clone(p.Rules), rbacv1.PolicyRule{APIGroups: []string{""}, Resources: []string{"namespaces"}, Verbs: []string{"get", "list", "watch"}})
			clusterWide = append(clusterWide, p)
		}
	}
	for i, p := range clusterWide {
		all = append(all, v.grant("ClusterRole", "", numbered(i), p.Rules, p.ServiceAccountName)...)
	}
	var accounts []string
	for _, p := range slices.Concat(spec.Permissions, spec.ClusterPermissions) {
		accounts = append(accounts, p.ServiceAccountName)
	}
	if len(accounts) == 0 {
		return all
	}
	condition := rbacv1.PolicyRule{
		APIGroups: []string{"operators.coreos.com"}, Resources: []string{"operatorconditions"}, ResourceNames: []string{v.Metadata.Name}, Verbs: []string{"get", "update", "patch"},
	}
	return append(all, v.grant("Role", v.namespace(), v.name()+"-condition", []rbacv1.PolicyRule{condition}, withoutDuplicates(accounts)...)...)
}

// grant returns ServiceAccounts of the operator's namespace, a role, and the binding between them.
func (v *serviceVersion) grant(kind, namespace, name string, rules []rbacv1.PolicyRule, accounts ...string) (all []RepositoryObject) {
	var subjects []rbacv1.Subject
	for _, account := range accounts {
		all = append(all, v.object("v1", rbacv1.ServiceAccountKind, account, nil))
		subjects = append(subjects, rbacv1.Subject{Kind: rbacv1.ServiceAccountKind, Name: account, Namespace: v.namespace()})
	}
	rbac := rbacv1.SchemeGroupVersion.String()
	role := v.object(rbac, kind, name, map[string]any{"rules": rules})
	binding := v.object(rbac, kind+"Binding", name, map[string]any{"roleRef": rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: kind, Name: name}, "subjects": subjects})
	role.SetNamespace(namespace)
	binding.SetNamespace(namespace)
	return append(all, role, binding)
}

// addBundleSamples adds the alm-examples of the bundles to repo.objects, for the kinds that have no other valid sample.
func addBundleSamples(repo *repository, crds []RepositoryObject) {
	for _, v := range serviceVersions(repo) {
		var examples []json.RawMessage
		if json.Unmarshal([]byte(v.annotation("alm-examples")), &examples) != nil {
			continue
		}
		for i, text := range examples {
			// Each example has a place of its own, because the objects of one file are created together.
			for _, example := range ParseObjects(fmt.Sprintf("%s:alm-examples[%d]", v.file, i), text) {
				if slices.ContainsFunc(crds, func(kind RepositoryObject) bool { return definesKindOf(kind, example) && !hasSample(repo, kind) }) {
					repo.objects = append(repo.objects, example)
				}
			}
		}
	}
}

// hasSample reports whether the repository has a valid object of the kind that a CRD defines.
func hasSample(repo *repository, kind RepositoryObject) bool {
	return len(repo.candidates(kind, nil)) > 0
}
