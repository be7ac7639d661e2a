package objects

import (
	"encoding/base64"
	"maps"
	"strings"

	apischema "k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
)

// ToStorageVersion converts a sample to the storage version of its CRD, because a scenario can
// apply only that version. It also removes ".../paused" annotations, with which some samples
// suspend their controllers. It returns objects of other kinds unchanged.
func ToStorageVersion(kind, o RepositoryObject) RepositoryObject {
	if !DefinesKindOf(kind, o) {
		return o
	}
	o.Unstructured = *o.DeepCopy()
	for _, version := range jsonobj.Items(kind.Object, "spec", "versions") {
		if version["storage"] == true {
			o.SetAPIVersion(GroupKind(o).Group + "/" + jsonobj.String(version, "name"))
			convertReferences(o.Object, jsonobj.Map(version, "schema", "openAPIV3Schema"))
		}
	}
	annotations := o.GetAnnotations()
	for name := range annotations {
		if strings.HasSuffix(name, "/paused") {
			delete(annotations, name)
		}
	}
	if len(annotations) == 0 {
		annotations = nil
	}
	o.SetAnnotations(annotations)
	return o
}

// convertReferences replaces apiVersion with apiGroup in object references if the schema has only
// apiGroup. Samples of older versions use apiVersion, and the conversion webhooks of other projects
// do not run here.
func convertReferences(value any, schema map[string]any) {
	switch v := value.(type) {
	case map[string]any:
		fields, _ := schema["properties"].(map[string]any)
		if version, ok := v["apiVersion"].(string); ok && fields["apiGroup"] != nil && fields["apiVersion"] == nil {
			delete(v, "apiVersion")
			v["apiGroup"] = apischema.FromAPIVersionAndKind(version, "").Group
		}
		for name, inner := range v {
			innerSchema, _ := fields[name].(map[string]any)
			convertReferences(inner, innerSchema)
		}
	case []any:
		innerSchema, _ := schema["items"].(map[string]any)
		for _, inner := range v {
			convertReferences(inner, innerSchema)
		}
	}
}

// EncodeSecretData base64-encodes the values of a Secret that are not valid base64, so that the API
// server accepts it. Documentation often has placeholders such as "<base64 of the token>".
func EncodeSecretData(o RepositoryObject) RepositoryObject {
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

// AsCreated returns a copy of an object as a user would create it: in the storage version, and without what only the
// API server and controllers write. ok is false if the API server would not accept the copy.
func AsCreated(o RepositoryObject, crds []RepositoryObject) (_ RepositoryObject, ok bool) {
	o.Unstructured = *o.DeepCopy()
	if o.GetKind() != "Node" { // a node registers itself with its status
		delete(o.Object, "status")
	}
	o.SetUID("")
	o.SetResourceVersion("")
	o.SetOwnerReferences(nil)
	if d, custom := CRDFor(crds, o); custom {
		o = ToStorageVersion(d, o)
		return o, ValidateCustom(d, o) == nil
	}
	o = EncodeSecretData(o)
	return o, BuiltinResource(o) != nil && ValidateBuiltin(o) == nil
}
