package olm

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/version"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/repofile"
)

const csvKind = "ClusterServiceVersion"

// A ServiceVersion is a ClusterServiceVersion, from which the Operator Lifecycle Manager (OLM) derives the objects
// that run an operator. Together with the other manifests of its folder it forms a bundle.
type ServiceVersion struct {
	File     string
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

// Bundles returns the ClusterServiceVersions among the objects of manifests, the newest first.
func Bundles(manifests []objects.RepositoryObject) (all []*ServiceVersion) {
	for _, o := range manifests {
		if o.GetKind() != csvKind || !repofile.IsManifest(o.From) {
			continue
		}
		text, _ := o.MarshalJSON() // cannot fail: the object was decoded from JSON
		if v := (&ServiceVersion{File: o.From}); json.Unmarshal(text, v) == nil {
			all = append(all, v)
		}
	}
	slices.SortStableFunc(all, func(a, b *ServiceVersion) int {
		switch x, y := a.version(), b.version(); {
		case y.LessThan(x):
			return -1
		case x.LessThan(y):
			return 1
		}
		return repofile.CompareDepth(a.File, b.File)
	})
	return all
}

// version returns the bundle's version. A placeholder counts as the oldest.
func (v *ServiceVersion) version() *version.Version {
	if parsed, err := version.ParseSemantic(v.Spec.Version); err == nil {
		return parsed
	}
	return version.MustParseSemantic("0.0.0")
}

// Name returns the operator's name, without the version.
func (v *ServiceVersion) Name() string {
	name, _, _ := strings.Cut(v.Metadata.Name, ".")
	return name
}

func (v *ServiceVersion) annotation(key string) string {
	text, _ := v.Metadata.Annotations[key].(string)
	return text
}

// namespace returns the suggested namespace, or the one in which OLM installs operators for all namespaces.
func (v *ServiceVersion) namespace() string {
	return cmp.Or(v.annotation("operatorframework.io/suggested-namespace"), "operators")
}

// targets returns the namespaces that the operator is installed for, or nil for all. OLM refuses a mode that the bundle
// does not support. ok is false if the bundle lists modes and supports none.
func (v *ServiceVersion) targets() (namespaces []string, ok bool) {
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

// IsInstallable reports whether OLM accepts the bundle's install modes.
func (v *ServiceVersion) IsInstallable() bool {
	_, ok := v.targets()
	return ok
}

// Installs returns all objects that OLM creates for the bundle. manifests are the objects of its folder.
func (v *ServiceVersion) Installs(manifests []objects.RepositoryObject) []objects.RepositoryObject {
	all := v.Deployments()
	for _, o := range manifests {
		if o.GetKind() == csvKind {
			continue
		}
		if served := objects.BuiltinResource(o); served != nil && served.Namespaced {
			o.Unstructured = *o.DeepCopy()
			o.SetNamespace(v.namespace())
		}
		all = append(all, v.withConversion(o))
	}
	for _, o := range slices.Concat(v.permissions(), v.webhooks()) {
		if !objects.Contains(all, &o) {
			all = append(all, o)
		}
	}
	return all
}

// Examples returns the objects of the annotation alm-examples. Each has a place of its own, because the objects of one
// file are created together.
func (v *ServiceVersion) Examples() (all []objects.RepositoryObject) {
	var texts []json.RawMessage
	if json.Unmarshal([]byte(v.annotation("alm-examples")), &texts) != nil {
		return nil
	}
	for i, text := range texts {
		all = append(all, objects.Parse(fmt.Sprintf("%s:alm-examples[%d]", v.File, i), text)...)
	}
	return all
}

// object returns an object that OLM creates for the bundle. fields are those besides the type and the metadata.
func (v *ServiceVersion) object(apiVersion, kind, name string, fields map[string]any) objects.RepositoryObject {
	content := map[string]any{"apiVersion": apiVersion, "kind": kind, "metadata": map[string]any{"name": name}}
	maps.Copy(content, fields)
	o := objects.RepositoryObject{From: v.File}
	text, _ := json.Marshal(content) // cannot fail, here or below: the fields were decoded from JSON
	_ = o.UnmarshalJSON(text)
	if served := objects.BuiltinResource(o); served != nil && served.Namespaced {
		o.SetNamespace(v.namespace())
	}
	return o
}

// Deployments returns the bundle's Deployments, with the annotations, the variable and the certificate that OLM adds.
func (v *ServiceVersion) Deployments() (all []objects.RepositoryObject) {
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
