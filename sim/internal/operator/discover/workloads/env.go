package workloads

import (
	"encoding/base64"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
)

// env returns the container's environment: literal values, values from ConfigMaps and Secrets, and
// fields of the pod.
func (w *Workload) env(all []objects.RepositoryObject) map[string]string {
	env := map[string]string{}
	for _, from := range w.Container.EnvFrom {
		data := map[string]string{}
		switch {
		case from.ConfigMapRef != nil:
			data = dataOf("ConfigMap", from.ConfigMapRef.Name, all)
		case from.SecretRef != nil:
			data = dataOf("Secret", from.SecretRef.Name, all)
		}
		for key, value := range data {
			env[from.Prefix+key] = value
		}
	}
	for _, e := range w.Container.Env {
		if value, known := w.value(e.ValueFrom, all); known {
			env[e.Name] = value
		} else if e.ValueFrom == nil {
			env[e.Name] = expandVariables(e.Value, env)
		}
	}
	return env
}

// value resolves the valueFrom of a variable. It does not resolve resourceFieldRef, because no
// resource limits apply here.
func (w *Workload) value(from *corev1.EnvVarSource, all []objects.RepositoryObject) (value string, known bool) {
	switch {
	case from == nil:
	case from.FieldRef != nil:
		namespace := w.Namespace()
		fields := map[string]string{"metadata.namespace": namespace, "metadata.name": podName, "spec.nodeName": NodeName, "status.podIP": "127.0.0.1",
			"status.podIPs": "127.0.0.1", "status.hostIP": "127.0.0.1", "status.hostIPs": "127.0.0.1",
			"spec.serviceAccountName": w.Deployment.Spec.Template.Spec.ServiceAccountName}
		for key, value := range w.Deployment.Spec.Template.Annotations {
			fields["metadata.annotations['"+key+"']"] = value
		}
		for key, value := range w.Deployment.Spec.Template.Labels {
			fields["metadata.labels['"+key+"']"] = value
		}
		return fields[from.FieldRef.FieldPath], true
	case from.ConfigMapKeyRef != nil:
		value, known = dataOf("ConfigMap", from.ConfigMapKeyRef.Name, all)[from.ConfigMapKeyRef.Key]
	case from.SecretKeyRef != nil:
		value, known = dataOf("Secret", from.SecretKeyRef.Name, all)[from.SecretKeyRef.Key]
	}
	return value, known
}

// expandVariables substitutes references such as "$(POD_NAMESPACE)". It replaces an installer's placeholder,
// such as "${DIAGNOSTICS:=:8443}", with its default.
func expandVariables(text string, env map[string]string) string {
	text = shellDefault.ReplaceAllString(text, "$1")
	var pairs []string
	for _, name := range slices.Sorted(maps.Keys(env)) {
		pairs = append(pairs, "$("+name+")", env[name])
	}
	return strings.NewReplacer(pairs...).Replace(text)
}

var shellDefault = regexp.MustCompile(`\$\{\w+:?[=-]([^}]*)\}`)

// dataOf returns the decoded data of an installed ConfigMap or Secret.
func dataOf(kind, name string, all []objects.RepositoryObject) map[string]string {
	data := map[string]string{}
	for _, object := range all {
		if object.GetKind() != kind || object.GetName() != name {
			continue
		}
		plain, _ := object.Object["stringData"].(map[string]any)
		encoded, _ := object.Object["data"].(map[string]any)
		for key, value := range encoded {
			text := fmt.Sprint(value)
			if decoded, err := base64.StdEncoding.DecodeString(text); err == nil && kind == "Secret" {
				text = string(decoded)
			}
			data[key] = text
		}
		for key, value := range plain {
			data[key] = fmt.Sprint(value)
		}
	}
	return data
}

// shellVariable matches a value that is just a shell variable. Kubernetes' own syntax is $(NAME).
var shellVariable = regexp.MustCompile(`^\$(\w+|\{\w+\})$`)

// HasShellVariables reports whether a script must fill in a variable of the container.
func (w *Workload) HasShellVariables() bool {
	return slices.ContainsFunc(w.Container.Env, func(e corev1.EnvVar) bool { return shellVariable.MatchString(e.Value) })
}
