package v1alpha2

import (
	"encoding/json"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/yaml"
)

func crd(t *testing.T, plural string) *apiextensionsv1.CustomResourceDefinition {
	t.Helper()
	text, err := os.ReadFile("../../../../../fixtures/deckhouse/crds/" + GroupVersion.Group + "_" + plural + ".yaml")
	if err != nil {
		t.Fatal(err)
	}
	c := &apiextensionsv1.CustomResourceDefinition{}
	if err := yaml.UnmarshalStrict(text, c); err != nil {
		t.Fatal(err)
	}
	return c
}

// TestCRDs checks that the CRDs use the same names as the Go types and contain all of their fields,
// recursively.
func TestCRDs(t *testing.T) {
	for _, c := range []struct {
		plural, kind string
		scope        apiextensionsv1.ResourceScope
		obj          runtime.Object
	}{
		{VirtualMachineResource, VirtualMachineKind, apiextensionsv1.NamespaceScoped, &VirtualMachine{}},
		{VirtualMachineClassResource, VirtualMachineClassKind, apiextensionsv1.ClusterScoped, &VirtualMachineClass{}},
	} {
		t.Run(c.kind, func(t *testing.T) {
			def := crd(t, c.plural)
			version := def.Spec.Versions[0]
			got := []any{def.Spec.Group, def.Spec.Names.Plural, def.Spec.Names.Kind, def.Spec.Scope, version.Name, version.Subresources != nil && version.Subresources.Status != nil}
			want := []any{GroupVersion.Group, c.plural, c.kind, c.scope, GroupVersion.Version, true}
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("names, scope, version, status subresource (-want +got):\n%s", diff)
			}
			hasFields(t, c.kind, version.Schema.OpenAPIV3Schema, reflect.TypeOf(c.obj).Elem())
		})
	}
}

// leaves are types whose schema does not follow their Go fields.
var leaves = []reflect.Type{reflect.TypeFor[metav1.ObjectMeta](), reflect.TypeFor[metav1.Time](), reflect.TypeFor[resource.Quantity]()}

// omitted lists the fields of Kubernetes types that the CRDs leave out.
var omitted = []string{"minDomains", "nodeAffinityPolicy", "nodeTaintsPolicy", "matchLabelKeys"}

// hasFields checks that every JSON field of typ is a property of schema.
func hasFields(t *testing.T, path string, schema *apiextensionsv1.JSONSchemaProps, typ reflect.Type) {
	t.Helper()
	switch {
	case slices.Contains(leaves, typ):
		return
	case typ.Kind() == reflect.Pointer:
		hasFields(t, path, schema, typ.Elem())
		return
	case typ.Kind() == reflect.Slice:
		hasFields(t, path+"[]", schema.Items.Schema, typ.Elem())
		return
	case typ.Kind() != reflect.Struct || ptr.Deref(schema.XPreserveUnknownFields, false):
		return
	}
	for name, field := range jsonFields(typ) {
		property, ok := schema.Properties[name]
		switch {
		case ok:
			hasFields(t, path+"."+name, &property, field)
		case !slices.Contains(omitted, name):
			t.Errorf("the CRD has no %s.%s", path, name)
		}
	}
}

// jsonFields maps the JSON names of a struct's fields to their types.
func jsonFields(typ reflect.Type) map[string]reflect.Type {
	fields := map[string]reflect.Type{}
	for f := range typ.Fields() {
		name, options, _ := strings.Cut(f.Tag.Get("json"), ",")
		if name == "" && (f.Anonymous || strings.Contains(options, "inline")) {
			for inner, innerType := range jsonFields(f.Type) {
				fields[inner] = innerType
			}
			continue
		}
		fields[name] = f.Type
	}
	return fields
}

// TestRunPolicies checks that the CRD accepts exactly the run policies that the controller handles.
func TestRunPolicies(t *testing.T) {
	spec := crd(t, VirtualMachineResource).Spec.Versions[0].Schema.OpenAPIV3Schema.Properties["spec"]
	policy := spec.Properties["runPolicy"]
	var got []RunPolicy
	for _, raw := range policy.Enum {
		var p RunPolicy
		if err := json.Unmarshal(raw.Raw, &p); err != nil {
			t.Fatal(err)
		}
		got = append(got, p)
	}
	want := []RunPolicy{AlwaysOnPolicy, AlwaysOffPolicy, ManualPolicy, AlwaysOnUnlessStoppedManually}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("run policies (-want +got):\n%s", diff)
	}
	if string(policy.Default.Raw) != `"AlwaysOnUnlessStoppedManually"` {
		t.Errorf("the default is %s, want AlwaysOnUnlessStoppedManually", policy.Default.Raw)
	}
}

// TestScheme checks that AddToScheme registers all kinds.
func TestScheme(t *testing.T) {
	s := runtime.NewScheme()
	if err := AddToScheme(s); err != nil {
		t.Fatal(err)
	}
	for _, kind := range []string{VirtualMachineKind, VirtualMachineKind + "List", VirtualMachineClassKind, VirtualMachineClassKind + "List"} {
		if _, err := s.New(GroupVersion.WithKind(kind)); err != nil {
			t.Error(err)
		}
	}
}
