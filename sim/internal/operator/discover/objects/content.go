package objects

import (
	"encoding/base64"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/placeholders"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
)

// secretTypes holds the keys of each built-in type of Secret that a user creates. ca.crt is optional in Kubernetes,
// but certificate managers add it, and operators rely on that.
var secretTypes = map[corev1.SecretType][]string{
	corev1.SecretTypeTLS:              {corev1.TLSCertKey, corev1.TLSPrivateKeyKey, "ca.crt"},
	corev1.SecretTypeBasicAuth:        {corev1.BasicAuthUsernameKey, corev1.BasicAuthPasswordKey},
	corev1.SecretTypeSSHAuth:          {corev1.SSHAuthPrivateKey},
	corev1.SecretTypeDockerConfigJson: {corev1.DockerConfigJsonKey},
}

// SecretTypeNamed returns the type of Secret that some words ask for, by its name or by its first key, and the keys
// of that type. Every placeholder has a user name, so that key asks for no type.
func SecretTypeNamed(words map[string]bool) (secretType string, keys []string) {
	for _, name := range slices.Sorted(maps.Keys(secretTypes)) {
		if keys := secretTypes[name]; words[string(name)] || words[keys[0]] && name != corev1.SecretTypeBasicAuth {
			return string(name), keys
		}
	}
	return "", nil
}

// OtherValues are the values to try if the operator rejects the placeholder of a key: a URL, a number and a document.
var OtherValues = []string{"https://placeholder.example", "1", "{}"}

// IsDataKey reports whether a Secret or ConfigMap can have a key.
func IsDataKey(key string) bool { return len(validation.IsConfigMapKey(key)) == 0 }

// HoldsData reports whether the object is a Secret or a ConfigMap.
func (o *RepositoryObject) HoldsData() bool { return HoldsData(o.GetKind()) }

// Data returns the decoded data of a Secret or ConfigMap.
func (o *RepositoryObject) Data() map[string]string {
	all := map[string]string{}
	data, _ := o.Manifest()["data"].(map[string]any)
	for key, value := range data {
		all[key], _ = value.(string)
		if o.GetKind() == "Secret" {
			decoded, _ := base64.StdEncoding.DecodeString(all[key]) // the API server reports invalid data
			all[key] = string(decoded)
		}
	}
	return all
}

// WithData returns a copy of a Secret or ConfigMap in which some keys have the given values, which vmreplay has made up.
func (o RepositoryObject) WithData(values map[string]string) RepositoryObject {
	o.Unstructured = *o.DeepCopy()
	MoveStringData(&o)
	data, _ := o.Object["data"].(map[string]any)
	if data == nil {
		data = map[string]any{}
	}
	for key, value := range values {
		if o.GetKind() == "Secret" {
			mask.MadeUp(value)
			value = base64.StdEncoding.EncodeToString([]byte(value))
		}
		data[key] = value
	}
	o.Object["data"] = data
	return o
}

// WithKeys returns a copy of a Secret or ConfigMap with a placeholder for each of the keys that it lacks.
func (o RepositoryObject) WithKeys(keys ...string) RepositoryObject {
	present, added := o.Data(), map[string]string{}
	for _, key := range keys {
		if _, has := present[key]; !has {
			added[key] = placeholders.ForKey(key)
		}
	}
	return o.WithData(added)
}

// HasPlaceholder reports whether a key of a Secret or ConfigMap has the value that stands for any text.
func (o *RepositoryObject) HasPlaceholder(key string) bool { return o.Data()[key] == placeholders.Text }

// WithLabels returns a copy of the object with further labels.
func (o RepositoryObject) WithLabels(added map[string]string) RepositoryObject {
	all := map[string]string{}
	maps.Copy(all, o.GetLabels())
	maps.Copy(all, added)
	o.Unstructured = *o.DeepCopy()
	o.SetLabels(all)
	return o
}

// HoldsData reports whether a kind is Secret or ConfigMap.
func HoldsData(kind string) bool { return kind == "Secret" || kind == "ConfigMap" }
