package discover

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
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
		Version string
		Install struct {
			Spec struct {
				Deployments []struct {
					Name  string
					Label map[string]string
					Spec  appsv1.DeploymentSpec
				}
				Permissions, ClusterPermissions []olmPermission
			}
		}
		WebhookDefinitions []olmWebhook
	}
}

// An olmPermission gives rules to a ServiceAccount.
type olmPermission struct {
	ServiceAccountName string
	Rules              []rbacv1.PolicyRule
}

// An olmWebhook is a webhook that a Deployment of the bundle serves.
type olmWebhook struct {
	admissionv1.MutatingWebhook // has the fields of a validating webhook too

	Type, GenerateName, DeploymentName, WebhookPath string
	ContainerPort                                   int32
	TargetPort                                      intstr.IntOrString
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
		objects = append(objects, o)
	}
	for _, o := range slices.Concat(v.permissions(), v.webhooks()) {
		if !containsObject(objects, &o) {
			objects = append(objects, o)
		}
	}
	return &installation{source: v.file, objects: objects, workload: w}
}

// object returns an object that OLM creates for the bundle. fields are those besides the type and the metadata.
func (v *serviceVersion) object(apiVersion, kind, name string, fields map[string]any) Object {
	content := map[string]any{"apiVersion": apiVersion, "kind": kind, "metadata": map[string]any{"name": name}}
	maps.Copy(content, fields)
	o := Object{From: v.file}
	text, _ := json.Marshal(content) // cannot fail, here or below: the fields were decoded from JSON
	_ = o.UnmarshalJSON(text)
	if served := builtinResource(o); served != nil && served.Namespaced {
		o.SetNamespace(v.namespace())
	}
	return o
}

// deployments returns the bundle's Deployments, with the annotations by which OLM tells them to watch all namespaces.
func (v *serviceVersion) deployments() (all []Object) {
	for _, d := range v.Spec.Install.Spec.Deployments {
		metav1.SetMetaDataAnnotation(&d.Spec.Template.ObjectMeta, "olm.targetNamespaces", "")
		metav1.SetMetaDataAnnotation(&d.Spec.Template.ObjectMeta, "olm.operatorNamespace", v.namespace())
		o := v.object("apps/v1", "Deployment", d.Name, map[string]any{"spec": d.Spec})
		o.SetLabels(d.Label)
		all = append(all, o)
	}
	return all
}

// permissions returns the bundle's ServiceAccounts, roles and bindings. An operator for all namespaces gets the rules
// for its own namespace in the whole cluster too.
func (v *serviceVersion) permissions() (all []Object) {
	rbac, spec := rbacv1.SchemeGroupVersion.String(), v.Spec.Install.Spec
	grant := func(kind string, permissions []olmPermission) {
		for i, p := range permissions {
			name := fmt.Sprintf("%s-%d", v.name(), i+1)
			all = append(all,
				v.object("v1", rbacv1.ServiceAccountKind, p.ServiceAccountName, nil),
				v.object(rbac, kind, name, map[string]any{"rules": p.Rules}),
				v.object(rbac, kind+"Binding", name, map[string]any{
					"roleRef":  rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: kind, Name: name},
					"subjects": []rbacv1.Subject{{Kind: rbacv1.ServiceAccountKind, Name: p.ServiceAccountName, Namespace: v.namespace()}},
				}))
		}
	}
	grant("Role", spec.Permissions)
	grant("ClusterRole", slices.Concat(spec.ClusterPermissions, spec.Permissions))
	return all
}

// webhooks returns the configurations of the bundle's admission webhooks, and a Service for each Deployment that
// serves any.
func (v *serviceVersion) webhooks() (all []Object) {
	for _, d := range v.Spec.Install.Spec.Deployments {
		service, ports := strings.ReplaceAll(d.Name, ".", "-")+"-service", map[int32]any{}
		for _, w := range v.Spec.WebhookDefinitions {
			kind, isAdmission := strings.CutSuffix(w.Type, "AdmissionWebhook")
			if !isAdmission || w.DeploymentName != d.Name {
				continue
			}
			port, hook := cmp.Or(w.ContainerPort, 443), w.MutatingWebhook
			ports[port] = map[string]any{"name": fmt.Sprint(port), "port": port, "targetPort": cmp.Or(w.TargetPort, intstr.FromInt32(port))}
			hook.Name = w.GenerateName
			hook.ClientConfig.Service = &admissionv1.ServiceReference{Namespace: v.namespace(), Name: service, Path: new(cmp.Or(w.WebhookPath, "/")), Port: &port}
			all = append(all, v.object(admissionv1.SchemeGroupVersion.String(), kind+"WebhookConfiguration", w.GenerateName, map[string]any{"webhooks": []any{hook}}))
		}
		var sorted []any
		for _, port := range slices.Sorted(maps.Keys(ports)) {
			sorted = append(sorted, ports[port])
		}
		if len(sorted) > 0 {
			all = append(all, v.object("v1", "Service", service, map[string]any{"spec": map[string]any{"selector": d.Spec.Template.Labels, "ports": sorted}}))
		}
	}
	return all
}

// addBundleSamples adds the alm-examples of the bundles to repo.objects, for the kinds that have no other valid sample.
func addBundleSamples(repo *repository, crds []Object) {
	for _, v := range serviceVersions(repo) {
		var examples []json.RawMessage
		if json.Unmarshal([]byte(v.annotation("alm-examples")), &examples) != nil {
			continue
		}
		for i, text := range examples {
			// Each example has a place of its own, because the objects of one file are created together.
			for _, example := range ParseObjects(fmt.Sprintf("%s:alm-examples[%d]", v.file, i), text) {
				if slices.ContainsFunc(crds, func(kind Object) bool { return definesKindOf(kind, example) && !hasSample(repo, kind) }) {
					repo.objects = append(repo.objects, example)
				}
			}
		}
	}
}

// hasSample reports whether the repository has a valid object of the kind that a CRD defines.
func hasSample(repo *repository, kind Object) bool { return len(repo.candidates(kind, nil)) > 0 }
