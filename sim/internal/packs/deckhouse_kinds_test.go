package packs_test

import (
	"net/http"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/packs/deckhouse"
)

const deckhousePath = "/apis/virtualization.deckhouse.io/v1alpha2/"

// fullMachine is a VirtualMachine that uses CRD fields which the model's Go types lack.
const fullMachine = `
apiVersion: virtualization.deckhouse.io/v1alpha2
kind: VirtualMachine
metadata: {name: vm}
spec:
  virtualMachineClassName: generic
  osType: Windows
  bootloader: EFIWithSecureBoot
  enableParavirtualization: false
  cpu: {cores: 4, coreFraction: 25%}
  memory: {size: 8Gi}
  provisioning: {type: SysprepRef, sysprepRef: {name: answers}}
  disruptions: {restartApprovalMode: Automatic}
  liveMigrationPolicy: AlwaysSafe
  blockDeviceRefs: [{kind: VirtualDisk, name: system, bootOrder: 1}, {kind: ClusterVirtualImage, name: drivers}]
  networks: [{type: Main}, {type: Network, name: storage}]
  affinity:
    virtualMachineAndPodAntiAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
        - {weight: 1, virtualMachineAndPodAffinityTerm: {topologyKey: zone, labelSelector: {matchLabels: {app: db}}}}
`

// sendToDeckhouse sends a request with a JSON or YAML body to the API server.
func sendToDeckhouse(t *testing.T, s *apiserver.Server, method, path, contentType, body string) (status int, answer string) {
	t.Helper()
	text, err := yaml.YAMLToJSON([]byte(body))
	if err != nil {
		t.Fatal(err)
	}
	a := s.Serve(&engine.Request{Method: method, Path: deckhousePath + path, Header: map[string]string{"Content-Type": contentType}, Body: text})
	return a.Status, string(a.Body)
}

// TestDeckhouseMachines checks that the API server defaults and validates VMs according to Deckhouse's CRDs.
func TestDeckhouseMachines(t *testing.T) {
	const minimal = "{cpu: {cores: 1}, memory: {size: 1Gi}, virtualMachineClassName: generic, blockDeviceRefs: [{kind: VirtualDisk, name: vm}]}"
	spec := func(s string) string {
		return "{apiVersion: virtualization.deckhouse.io/v1alpha2, kind: VirtualMachine, metadata: {name: vm}, spec: " + s + "}"
	}
	with := func(field string) string { return spec(strings.TrimSuffix(minimal, "}") + ", " + field + "}") }
	for _, c := range []struct {
		name, body string
		status     int
		want       []string
	}{
		{"minimal", spec(minimal), http.StatusCreated, []string{
			`"runPolicy":"AlwaysOnUnlessStoppedManually"`, `"terminationGracePeriodSeconds":60`, `"osType":"Generic"`, `"disruptions":{"restartApprovalMode":"Manual"}`}},
		{"full", fullMachine, http.StatusCreated, []string{`"bootloader":"EFIWithSecureBoot"`, `"sysprepRef":{"kind":"Secret","name":"answers"}`}},
		{"unknown run policy", with("runPolicy: Sometimes"), http.StatusUnprocessableEntity, []string{`spec.runPolicy`, `Sometimes`}},
		{"malformed affinity", with("affinity: near"), http.StatusUnprocessableEntity, []string{`spec.affinity`}},
		{"no class, no cores, no disk", spec(`{virtualMachineClassName: "", cpu: {cores: 0}, memory: {size: 1Gi}}`), http.StatusUnprocessableEntity,
			[]string{`spec.virtualMachineClassName`, `spec.cpu.cores`, `spec.blockDeviceRefs: Required value`}},
		{"legacy OS with an EFI bootloader", with("osType: Legacy, bootloader: EFI"), http.StatusUnprocessableEntity,
			[]string{"The Legacy osType requires the BIOS bootloader."}},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := apiserver.New(apiserver.Options{Resources: deckhouse.Pack().Kinds})
			status, answer := sendToDeckhouse(t, s, http.MethodPost, "namespaces/default/virtualmachines", "application/json", c.body)
			if status != c.status {
				t.Errorf("status %d, want %d: %s", status, c.status, answer)
			}
			for _, w := range c.want {
				if !strings.Contains(answer, w) {
					t.Errorf("%q is not in the answer: %s", w, answer)
				}
			}
		})
	}
}

// TestClassCPUIsImmutable checks that a class's CPU cannot be changed, while its other fields can.
func TestClassCPUIsImmutable(t *testing.T) {
	s := apiserver.New(apiserver.Options{Resources: deckhouse.Pack().Kinds})
	const class = "{apiVersion: virtualization.deckhouse.io/v1alpha2, kind: VirtualMachineClass, metadata: {name: generic}, spec: {cpu: {type: Host}}}"
	if status, answer := sendToDeckhouse(t, s, http.MethodPost, "virtualmachineclasses", "application/json", class); status != http.StatusCreated {
		t.Fatalf("status %d, want a class: %s", status, answer)
	}
	edit := func(spec string) (int, string) {
		return sendToDeckhouse(t, s, http.MethodPatch, "virtualmachineclasses/generic", "application/merge-patch+json", "{spec: "+spec+"}")
	}
	if status, answer := edit("{nodeSelector: {matchLabels: {zone: a}}}"); status != http.StatusOK {
		t.Errorf("status %d, want another node selector: %s", status, answer)
	}
	const refusal = `VirtualMachineClass.virtualization.deckhouse.io \"generic\" is invalid: spec.cpu: Invalid value: .spec.cpu is immutable`
	if status, answer := edit("{cpu: {type: HostPassthrough}}"); status != http.StatusUnprocessableEntity || !strings.Contains(answer, refusal) {
		t.Errorf("status %d %s, want %d and %s", status, answer, http.StatusUnprocessableEntity, refusal)
	}
}
