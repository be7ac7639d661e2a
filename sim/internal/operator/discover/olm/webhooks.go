package olm

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
)

// An olmWebhook is a webhook that a Deployment of the bundle serves.
type olmWebhook struct {
	admissionv1.MutatingWebhook // has the fields of a validating webhook too

	Type, GenerateName, DeploymentName, WebhookPath string
	ContainerPort                                   int32
	TargetPort                                      intstr.IntOrString
	ConversionCRDs                                  []string
}

// olmService returns the name of the Service that OLM creates for a Deployment.
func olmService(deployment string) string {
	return strings.ReplaceAll(deployment, ".", "-") + "-service"
}

func (w *olmWebhook) port() int32 { return cmp.Or(w.ContainerPort, 443) }

func (w *olmWebhook) clientConfig(namespace string) admissionv1.WebhookClientConfig {
	return admissionv1.WebhookClientConfig{Service: &admissionv1.ServiceReference{
		Namespace: namespace, Name: olmService(w.DeploymentName), Path: new(cmp.Or(w.WebhookPath, "/")), Port: new(w.port()),
	}}
}

// webhooks returns the configurations of the bundle's admission webhooks, and a Service for each Deployment that
// serves any webhook.
func (v *ServiceVersion) webhooks() (all []objects.RepositoryObject) {
	for _, d := range v.Spec.Install.Spec.Deployments {
		ports := map[int32]any{}
		for _, w := range v.Spec.WebhookDefinitions {
			if w.DeploymentName != d.Name {
				continue
			}
			if port := w.port(); ports[port] == nil || w.TargetPort != (intstr.IntOrString{}) {
				ports[port] = map[string]any{"name": fmt.Sprint(port), "port": port, "targetPort": cmp.Or(w.TargetPort, intstr.FromInt32(port))}
			}
			if kind, isAdmission := strings.CutSuffix(w.Type, "AdmissionWebhook"); isAdmission {
				hook := w.MutatingWebhook
				hook.Name, hook.ClientConfig, hook.NamespaceSelector = w.GenerateName, w.clientConfig(v.namespace()), v.targetSelector()
				all = append(all, v.object(admissionv1.SchemeGroupVersion.String(), kind+"WebhookConfiguration", w.GenerateName, map[string]any{"webhooks": []any{hook}}))
			}
		}
		var sorted []any
		for _, port := range slices.Sorted(maps.Keys(ports)) {
			sorted = append(sorted, ports[port])
		}
		if len(sorted) > 0 {
			all = append(all, v.object("v1", "Service", olmService(d.Name), map[string]any{"spec": map[string]any{"selector": d.Spec.Template.Labels, "ports": sorted}}))
		}
	}
	return all
}

// targetSelector selects the namespaces that the operator is installed for. It is nil for all.
func (v *ServiceVersion) targetSelector() *metav1.LabelSelector {
	targets, _ := v.targets()
	if targets == nil {
		return nil
	}
	return &metav1.LabelSelector{MatchExpressions: []metav1.LabelSelectorRequirement{{Key: corev1.LabelMetadataName, Operator: metav1.LabelSelectorOpIn, Values: targets}}}
}

// withConversion points a CRD at the bundle's conversion webhook for it. It returns any other object unchanged.
func (v *ServiceVersion) withConversion(o objects.RepositoryObject) objects.RepositoryObject {
	for _, w := range v.Spec.WebhookDefinitions {
		if o.GetKind() == objects.CRDKind && w.Type == "ConversionWebhook" && slices.Contains(w.ConversionCRDs, o.GetName()) {
			hook := map[string]any{"clientConfig": w.clientConfig(v.namespace()), "conversionReviewVersions": w.AdmissionReviewVersions}
			spec := jsonobj.WithKey(jsonobj.Map(o.Object, "spec"), "conversion", map[string]any{"strategy": "Webhook", "webhook": hook})
			o.Unstructured = v.object(o.GetAPIVersion(), objects.CRDKind, o.GetName(), jsonobj.WithKey(o.Object, "spec", spec)).Unstructured
		}
	}
	return o
}

// mountCertificate adds OLM's serving certificate to the pod of a Deployment that serves a webhook or an API. OLM also
// mounts it in controller-runtime's default folder, where every run has one.
func (v *ServiceVersion) mountCertificate(deployment string, pod *corev1.PodSpec) {
	if !slices.Contains(v.Spec.APIServiceDefinitions.Owned, olmAPIService{deployment}) &&
		!slices.ContainsFunc(v.Spec.WebhookDefinitions, func(w olmWebhook) bool { return w.DeploymentName == deployment }) {
		return
	}
	mount := corev1.VolumeMount{Name: "apiservice-cert", MountPath: "/apiserver.local.config/certificates"}
	secret := &corev1.SecretVolumeSource{
		SecretName: olmService(deployment) + "-cert",
		Items:      []corev1.KeyToPath{{Key: corev1.TLSCertKey, Path: "apiserver.crt"}, {Key: corev1.TLSPrivateKeyKey, Path: "apiserver.key"}},
	}
	pod.Volumes = slices.DeleteFunc(pod.Volumes, func(other corev1.Volume) bool { return other.Name == mount.Name })
	pod.Volumes = append(pod.Volumes, corev1.Volume{Name: mount.Name, VolumeSource: corev1.VolumeSource{Secret: secret}})
	for i := range pod.Containers {
		c := &pod.Containers[i]
		c.VolumeMounts = append(slices.DeleteFunc(c.VolumeMounts, func(other corev1.VolumeMount) bool { return other.MountPath == mount.MountPath }), mount)
	}
}
