package discover

import (
	"encoding/base64"
	"maps"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	apischema "k8s.io/apimachinery/pkg/runtime/schema"
)

// current is an example in the version in which its kind is stored, since only that can be
// applied, and with its controllers at work: some are shown paused. Objects of other kinds
// stay as they are.
func toStorageVersion(kind, o Object) Object {
	if !definesKindOf(kind, o) {
		return o
	}
	o.Unstructured = *o.DeepCopy()
	versions, _, _ := unstructured.NestedSlice(kind.Object, "spec", "versions")
	for _, v := range versions {
		if version, _ := v.(map[string]any); version["storage"] == true {
			name, _ := version["name"].(string)
			o.SetAPIVersion(o.GroupVersionKind().Group + "/" + name)
			schema, _, _ := unstructured.NestedMap(version, "schema", "openAPIV3Schema")
			convertReferences(o.Object, schema)
		}
	}
	notes := o.GetAnnotations()
	for name := range notes {
		if strings.HasSuffix(name, "/paused") {
			delete(notes, name)
		}
	}
	if len(notes) == 0 {
		notes = nil
	}
	o.SetAnnotations(notes)
	return o
}

// refer has references name a group where the schema of an object wants that, and the example is of
// an older version, which named a group's version: no webhook of another project converts it here.
func convertReferences(value any, schema map[string]any) {
	switch v := value.(type) {
	case map[string]any:
		fields, _ := schema["properties"].(map[string]any)
		if version, ok := v["apiVersion"].(string); ok && fields["apiGroup"] != nil && fields["apiVersion"] == nil {
			delete(v, "apiVersion")
			v["apiGroup"] = apischema.FromAPIVersionAndKind(version, "").Group
		}
		for name, inner := range v {
			of, _ := fields[name].(map[string]any)
			convertReferences(inner, of)
		}
	case []any:
		of, _ := schema["items"].(map[string]any)
		for _, inner := range v {
			convertReferences(inner, of)
		}
	}
}

// encoded is a Secret that a server takes where documentation says what data stands for
// ("<base64 of the token>"), and leaves it to the reader to encode that.
func encodeSecretData(o Object) Object {
	data, _ := o.Object["data"].(map[string]any)
	if o.GetKind() != "Secret" || o.GetAPIVersion() != "v1" || data == nil {
		return o
	}
	data = maps.Clone(data)
	for name, value := range data {
		if text, ok := value.(string); ok {
			if _, err := base64.StdEncoding.DecodeString(text); err != nil {
				data[name] = base64.StdEncoding.EncodeToString([]byte(text))
			}
		}
	}
	o.Unstructured = *o.DeepCopy()
	o.Object["data"] = data
	return o
}
