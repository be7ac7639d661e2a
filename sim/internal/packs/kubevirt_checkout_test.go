package packs_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

const launcherComponents = "pkg/virt-operator/resource/generate/components/"

// discoverLaunchers runs discovery on a fixture that the pack for KubeVirt takes for a fork, with one edit in a file.
func discoverLaunchers(t *testing.T, options discover.Options, file, from, to string) (*discover.Operator, error) {
	t.Helper()
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("../../../fixtures/examples/launchers")); err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(dir, launcherComponents, file)
	text, err := os.ReadFile(path)
	if err != nil || !strings.Contains(string(text), from) {
		t.Fatalf("want %q in %s: %v", from, file, err)
	}
	if err := os.WriteFile(path, []byte(strings.Replace(string(text), from, to, 1)), 0o600); err != nil {
		t.Fatal(err)
	}
	return discover.Find(dir, options)
}

func TestKindsOfAKubeVirtCheckoutComeFromItsSource(t *testing.T) {
	o, err := discoverLaunchers(t, discover.Options{}, "crds.go", `Kind: "Spare"`, `Kind: "Extra"`)
	if err != nil {
		t.Fatal(err)
	}
	specs := map[string]string{}
	for _, d := range o.CRDs {
		text, _ := json.Marshal(d.Object["spec"])
		specs[d.GetName()] = string(text)
	}
	const status = `"subresources":{"status":{}}`
	const schema = `"schema":{"openAPIV3Schema":{"properties":{"spec":{"properties":{"count":{"minimum":1,"type":"integer"},` +
		`"description":{"default":"none","type":"string"}},"type":"object"}},"type":"object"}}`
	want := `{"group":"spare.kubevirt.io","names":{"kind":"Extra","plural":"spares","singular":"spare"},"scope":"Cluster","versions":[` +
		`{"name":"v1beta1",` + schema + `,"served":true,"storage":false},{"name":"v1",` + schema + `,"served":true,"storage":true,` + status + `}]}`
	if got := specs["spares.spare.kubevirt.io"]; got != want {
		t.Errorf("got the spec\n%s\nwant\n%s", got, want)
	}
	if !strings.Contains(specs["virtualmachines.kubevirt.io"], status) || strings.Contains(specs["virtualmachineinstances.kubevirt.io"], status) {
		t.Errorf("want a status subresource for VMs and none for VMIs, got %v", specs)
	}
	if len(specs) != 11 || o.Pod.Namespace != "kubevirt" || len(o.Missing) > 0 {
		t.Errorf("want 6 CRDs of the checkout and 5 of CDI, the namespace kubevirt and nothing missing, got %d, %q and %q", len(specs), o.Pod.Namespace, o.Missing)
	}
}

func TestKubeVirtCheckoutThatThePackCannotStart(t *testing.T) {
	for name, test := range map[string]struct{ file, from, to, want string }{
		"an older API":     {"crds.go", "Name: api.Core.Version", `Name: "v1alpha3"`, "expected a function that defines the kind KubeVirt of kubevirt.io/v1, found none among 6 CRDs"},
		"a computed value": {"crds.go", `singular + "s"`, "plural(singular)", "crds.go:46: expected a literal, or a name that the checkout defines as one, found plural(singular)"},
		"a changed value":  {"crds.go", `singular := "spare"`, `singular := "spare"; singular += "part"`, "found singular"},
		"a changed copy":   {"crds.go", "return all", "all[0].Served = false; return all", "found versions()"},
		"a cycle":          {"crds.go", `singular := "spare"`, "singular := singular", "found singular"},
		"a changed spec":   {"crds.go", `singular := "spare"`, `crd.Spec.Scope = "Namespaced"`, "found an assignment to crd.Spec.Scope"},
		"an unknown field": {"crds.go", `Scope: "Cluster"`, `Reach: "Cluster"`, `expected a CustomResourceDefinitionSpec: json: unknown field "Reach"`},
		"a syntax error":   {"crds.go", "func spare()", "func spare(", "crds.go:"},
		"no schema":        {"schemas.go", `"spare":`, `"other":`, `expected a schema for "spare" in the map CRDsValidation, found none`},
		"a wrong schema":   {"schemas.go", "type: integer", "type: whole", "expected CRDs that the API server accepts, found spares.spare.kubevirt.io"},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := discoverLaunchers(t, discover.Options{}, test.file, test.from, test.to)
			if err == nil || !strings.Contains(err.Error(), "the pack for KubeVirt cannot start this version: ") || !strings.Contains(err.Error(), test.want) {
				t.Errorf("want a refusal with %q, got %v", test.want, err)
			}
		})
	}
}

func TestKubeVirtCheckoutHasNoOtherInstallation(t *testing.T) {
	_, err := discoverLaunchers(t, discover.Options{Installation: "manifests"}, "crds.go", "", "")
	if err == nil || !strings.Contains(err.Error(), "remove --installation") {
		t.Errorf("want the flag refused, got %v", err)
	}
}

// launchersAPI returns a function that creates an object of kubevirt.io/v1 in the cluster of a checkout, and returns what
// the server has stored. api is the text of the checkout's API package, or "" for none.
func launchersAPI(t *testing.T, api string) func(kind, namespace, name string, firmware map[string]any) map[string]any {
	t.Helper()
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("../../../fixtures/examples/launchers")); err != nil {
		t.Fatal(err)
	}
	if api != "" {
		testfiles.Write(t, filepath.Join(dir, "staging/src/kubevirt.io/api/core/v1/types.go"), "package v1\n"+api)
	}
	o, err := discover.Find(dir, discover.Options{})
	if err != nil {
		t.Fatal(err)
	}
	server := apiserver.New(apiserver.Options{Cluster: true})
	for _, object := range slices.Concat(o.CRDs, o.InitialObjects()) {
		if _, err := server.Load(object.Object); err != nil {
			t.Fatal(err)
		}
	}
	return func(kind, namespace, name string, firmware map[string]any) map[string]any {
		t.Helper()
		stored, err := server.Create(map[string]any{
			"apiVersion": "kubevirt.io/v1", "kind": kind, "metadata": map[string]any{"namespace": namespace, "name": name, "generateName": "any-"},
			"spec": map[string]any{"template": map[string]any{"spec": map[string]any{"domain": map[string]any{"firmware": firmware}}}},
		})
		if err != nil {
			t.Fatal(err)
		}
		return stored.Content()
	}
}

func TestVMIGetsTheFinalizerOfItsKubeVirtCheckout(t *testing.T) {
	const old, current = "foregroundDeleteVirtualMachine", "kubevirt.io/foregroundDeleteVirtualMachine"
	const declaration = "const VirtualMachineInstanceFinalizer string = %q"
	for api, want := range map[string]string{fmt.Sprintf(declaration, current): current, fmt.Sprintf(declaration, old): old, "": old} {
		vmi := launchersAPI(t, api)("VirtualMachineInstance", "default", "vm", map[string]any{})
		if got := fmt.Sprint(jsonobj.Map(vmi, "metadata")["finalizers"]); got != "["+want+"]" {
			t.Errorf("with the API %q: got the finalizers %s, want %s", api, got, want)
		}
	}
}

func TestEachVMOfAKubeVirtCheckoutHasItsOwnFirmwareUUID(t *testing.T) {
	uuidOf := func(vm map[string]any) string {
		return jsonobj.String(vm, "spec", "template", "spec", "domain", "firmware", "uuid")
	}
	create, createAgain := launchersAPI(t, ""), launchersAPI(t, "")
	owners := map[string]string{}
	for _, namespace := range []string{"default", "kubevirt"} {
		for _, name := range []string{"vm", "mv", "vm-12", "vm-21", strings.Repeat("z", 253)} {
			got := uuidOf(create("VirtualMachine", namespace, name, map[string]any{}))
			again := uuidOf(createAgain("VirtualMachine", namespace, name, map[string]any{}))
			if err := uuid.Validate(got); err != nil || owners[got] != "" || got != again {
				t.Errorf("%s/%s: want a valid UUID of its own in both runs, got %q (%v, owned by %q) and %q", namespace, name, got, err, owners[got], again)
			}
			owners[got] = namespace + "/" + name
		}
	}
	if got := uuidOf(create("VirtualMachine", "default", "", map[string]any{})); uuid.Validate(got) != nil {
		t.Errorf("want a valid UUID for a VM with a generated name, got %q", got)
	}
	if got := uuidOf(create("VirtualMachine", "default", "chosen", map[string]any{"uuid": "mine"})); got != "mine" {
		t.Errorf("want the user's UUID kept, got %q", got)
	}
}
