package checklint

import (
	"cmp"
	"encoding/json"
	"maps"
	"reflect"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	apiservercel "k8s.io/apiserver/pkg/cel"
	"k8s.io/apiserver/pkg/cel/openapi"
	"k8s.io/kube-openapi/pkg/validation/spec"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/util/memo"
)

// A kindType is the CEL type of a kind's objects.
type kindType struct {
	root     *apiservercel.DeclType
	provider *apiservercel.DeclTypeProvider
	// crd keeps the address in typeKey from being used again.
	crd map[string]any
}

// A typeKey identifies a schema. A search loads thousands of scenarios, which share the content of each CRD.
type typeKey struct {
	name   string
	goType reflect.Type
	crd    uintptr
}

var kindTypes memo.Memo[typeKey, *kindType]

// typeOfKind returns the type of a kind, from its CRD or else from its Go type. Without either, the type is dyn.
func typeOfKind(r *kind.Resource) *kindType {
	key, t := typeKey{name: "@" + cmp.Or(r.Key, r.Kind)}, &kindType{root: apiservercel.DynType}
	switch {
	case r.Definition != nil:
		t.crd = r.Definition()
		key.crd = reflect.ValueOf(t.crd).Pointer()
	case r.New != nil:
		key.goType = reflect.TypeOf(r.New())
	}
	t, _ = kindTypes.Get(key, func() (*kindType, error) { // never fails
		schema := crdSchema(t.crd, r.Version)
		if key.goType != nil {
			schema = goSchema(key.goType, nil)
		}
		t.root = openapi.SchemaDeclType(new(asEvaluated(schema)), false).MaybeAssignTypeName(key.name)
		t.provider = apiservercel.NewDeclTypeProvider(t.root)
		return t, nil
	})
	return t
}

// crdSchema returns the schema of one version of a CRD, or the empty schema, which allows everything.
func crdSchema(crd map[string]any, version string) spec.Schema {
	var decoded struct {
		Versions []struct {
			Name   string
			Schema struct{ OpenAPIV3Schema spec.Schema }
		}
	}
	if json.Unmarshal(kind.Marshal(crd["spec"]), &decoded) != nil {
		return spec.Schema{}
	}
	for _, v := range decoded.Versions {
		if s := v.Schema.OpenAPIV3Schema; v.Name == version && s.Properties != nil {
			// A CRD does not describe the fields that all objects have.
			maps.Copy(s.Properties, goSchema(reflect.TypeFor[metav1.PartialObjectMetadata](), nil).Properties)
			return s
		}
	}
	return spec.Schema{}
}

// phases holds the values of the built-in kinds' phases, which reflection does not show. A check often demands that a phase never
// occurs, so a passing run has no value with which to compare the spelling.
var phases = map[reflect.Type][]any{
	reflect.TypeFor[corev1.PodPhase]():                   enum(corev1.PodPending, corev1.PodRunning, corev1.PodSucceeded, corev1.PodFailed, corev1.PodUnknown),
	reflect.TypeFor[corev1.NamespacePhase]():             enum(corev1.NamespaceActive, corev1.NamespaceTerminating),
	reflect.TypeFor[corev1.PersistentVolumeClaimPhase](): enum(corev1.ClaimPending, corev1.ClaimBound, corev1.ClaimLost),
	reflect.TypeFor[corev1.PersistentVolumePhase]():      enum(corev1.VolumePending, corev1.VolumeAvailable, corev1.VolumeBound, corev1.VolumeReleased, corev1.VolumeFailed),
}

func enum[T ~string](values ...T) (all []any) {
	for _, value := range values {
		all = append(all, string(value))
	}
	return all
}

// goSchema returns the schema of the JSON encoding of a type. enclosing ends the recursion in types that contain themselves.
func goSchema(t reflect.Type, enclosing []reflect.Type) spec.Schema {
	if t.Kind() == reflect.Pointer {
		return goSchema(t.Elem(), enclosing)
	}
	switch custom := reflect.New(t).Interface().(type) {
	case *intstr.IntOrString:
		return spec.Schema{}
	case interface{ OpenAPISchemaType() []string }: // a time or a quantity
		return spec.Schema{SchemaProps: spec.SchemaProps{Type: custom.OpenAPISchemaType()}}
	case json.Marshaler:
		return spec.Schema{}
	}
	switch zero := reflect.Zero(t); {
	case t.Kind() == reflect.String, t.Kind() == reflect.Slice && t.Elem().Kind() == reflect.Uint8:
		return *spec.StringProperty().WithEnum(phases[t]...)
	case t.Kind() == reflect.Bool:
		return *spec.BoolProperty()
	case zero.CanInt(), zero.CanUint():
		return *spec.Int64Property()
	case zero.CanFloat():
		return *spec.Float64Property()
	case t.Kind() == reflect.Slice:
		return *spec.ArrayProperty(new(goSchema(t.Elem(), enclosing)))
	case t.Kind() == reflect.Map:
		return *spec.MapProperty(new(goSchema(t.Elem(), enclosing)))
	case t.Kind() != reflect.Struct || slices.Contains(enclosing, t):
		return spec.Schema{}
	}
	properties := map[string]spec.Schema{}
	for field := range t.Fields() {
		switch name, _, _ := strings.Cut(field.Tag.Get("json"), ","); {
		case name == "" && field.Anonymous:
			maps.Copy(properties, goSchema(field.Type, append(enclosing, t)).Properties)
		case name != "-" && field.IsExported():
			properties[cmp.Or(name, field.Name)] = goSchema(field.Type, append(enclosing, t))
		}
	}
	return spec.Schema{SchemaProps: spec.SchemaProps{Type: []string{"object"}, Properties: properties}}
}

// asEvaluated adapts a schema to how checks see objects, which differs in two ways from the validation rules of a CRD.
// Times and bytes stay strings. And the fields that a schema leaves open can be read, so such an object has the type dyn.
func asEvaluated(s spec.Schema) spec.Schema {
	described := &openapi.Schema{Schema: &s}
	switch {
	case described.IsXPreserveUnknownFields() || described.IsXEmbeddedResource() || described.IsXIntOrString():
	case s.Items != nil && s.Items.Schema != nil:
		return *spec.ArrayProperty(new(asEvaluated(*s.Items.Schema)))
	case s.AdditionalProperties != nil && s.AdditionalProperties.Schema != nil:
		return *spec.MapProperty(new(asEvaluated(*s.AdditionalProperties.Schema)))
	case len(s.Properties) > 0 && s.AdditionalProperties == nil:
		object := new(spec.Schema).Typed("object", "")
		for name, property := range s.Properties {
			object.SetProperty(name, asEvaluated(property))
		}
		return *object
	case slices.Contains([]string{"string", "boolean", "integer", "number"}, described.Type()):
		return spec.Schema{SchemaProps: spec.SchemaProps{Type: s.Type, Enum: s.Enum}}
	}
	// This is the only schema to which Kubernetes gives the type dyn.
	return spec.Schema{VendorExtensible: spec.VendorExtensible{Extensions: spec.Extensions{"x-kubernetes-int-or-string": true}}}
}
