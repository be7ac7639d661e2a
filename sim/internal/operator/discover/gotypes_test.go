package discover

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/gocode"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// The versions, scope and status subresource of a kind are read from its Go type.
func TestCRDsFromGoTypes(t *testing.T) {
	dir := testfiles.New(t, map[string]string{
		"api/houses/register.go":       "package houses\n\nconst GroupName = \"houses.example\"\n",
		"api/houses/v1alpha1/types.go": "package v1alpha1\n\n// A House has doors.\n// +genclient\ntype House struct {\n\tmetav1.TypeMeta\n\tmetav1.ObjectMeta\n\n\tSpec   HouseSpec\n\tStatus HouseStatus\n}\n\ntype HouseList struct {\n}\n",
		"api/houses/v1/types.go":       "package v1\n\n// +genclient:nonNamespaced\n\n// A Street has houses.\ntype Street struct {\n\tmetav1.ObjectMeta\n}\n\ntype StreetList struct {\n}\n\ntype HouseSpec struct {\n\tmetav1.ObjectMeta\n}\n",
		"api/others/v1/types.go":       "package v1\n\nvar by = Owner{Group: \"houses.example\"}\n\nfunc init() { by.Group = \"houses.example\" }\n\ntype House struct {\n\tmetav1.ObjectMeta\n}\n\ntype HouseList struct {\n}\n",
		"api/others/v1/doc.go":         "// +groupName=others.example\n\n// Package v1 knows houses.example.\npackage v1\n",
		"example/street.yaml":          "{apiVersion: houses.example/v1, kind: Street, metadata: {name: one}}",
		"main.go":                      "package main\nfunc main() {}\n",
	})
	want := map[string]*gocode.GoKind{
		"houses":  {Kind: "House", Versions: []string{"v1alpha1"}, Status: true},
		"streets": {Kind: "Street", Versions: []string{"v1"}, Cluster: true},
	}
	if diff := cmp.Diff(want, gocode.KindsOf(dir, "houses.example")); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	// The Street has a sample but no CRD, and is used. The group's other kinds get CRDs too, so
	// that requests for them do not fail.
	o, err := Find(dir, Options{})
	if err != nil {
		t.Fatal(err)
	}
	if len(o.CRDs) != 2 || len(o.Samples) != 1 || !o.Samples[0].Cluster || o.Samples[0].From != "example/street.yaml" {
		t.Errorf("want the Street, got %+v", o.Samples)
	}
}

// If a group has some CRDs, its other kinds get one from their Go types only if they have a sample.
func TestGoTypesCompleteAGroup(t *testing.T) {
	dir := testfiles.New(t, map[string]string{
		"api/houses/v1/types.go": "package v1\n\n// +groupName=houses.example\nconst GroupName = \"houses.example\"\n\ntype House struct {\n\tmetav1.ObjectMeta\n}\n\ntype HouseList struct {\n}\n\ntype Street struct {\n\tmetav1.ObjectMeta\n}\n\ntype StreetList struct {\n}\n\ntype Door struct {\n\tmetav1.ObjectMeta\n}\n\ntype DoorList struct {\n}\n",
		"example/street.yaml":    "{apiVersion: houses.example/v1, kind: Street, metadata: {name: one}}\n---\n{apiVersion: houses.example/v1, kind: House, metadata: {name: one}}\n",
		"manifests/house.yaml":   crdYAML("House", "houses.example"),
		"main.go":                "package main\nfunc main() {}\n",
	})
	o, err := Find(dir, Options{})
	if err != nil {
		t.Fatal(err)
	}
	if got := kindNames(o.CRDs); got != "House, Street" || len(o.Samples) != 2 {
		t.Errorf("want the House from its CRD and the Street from its Go type, got %s and %d samples", got, len(o.Samples))
	}
}

// Kinds are found in any formatting of the Go source, and only in the exact group.
func TestGoKindsInAnyFormatting(t *testing.T) {
	dir := testfiles.New(t, map[string]string{
		"api/v1/types.go": strings.ReplaceAll(`package v1

var GroupVersion = schema.GroupVersion{
	Version: "v1",
	Group:   "houses.example",
}

type (
	// +kubebuilder:resource:scope="Cluster"
	Street struct{ metav1.ObjectMeta; Status struct{ Length int } }
	StreetList struct{}

	House struct {
		metav1.ObjectMeta
		Spec struct {
			Status string
		}
	}
	HouseList struct{}
)

/*
type Door struct {
	metav1.ObjectMeta
}

type DoorList struct {
}
*/
`, "\n", "\r\n"),
		"other/v1/types.go": "package v1\n\nconst Group = \"houses.example.com\"\n\ntype Roof struct{ metav1.ObjectMeta }\ntype RoofList struct{}\n",
	})
	want := map[string]*gocode.GoKind{
		"houses":  {Kind: "House", Versions: []string{"v1"}},
		"streets": {Kind: "Street", Versions: []string{"v1"}, Cluster: true, Status: true},
	}
	if diff := cmp.Diff(want, gocode.KindsOf(dir, "houses.example")); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
