package main

import (
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/night"
)

// newLaunchersRepository copies a fixture that the pack for KubeVirt takes for a fork, and adds a scenario for its bug.
func newLaunchersRepository(t *testing.T) *repository {
	t.Helper()
	shareBuildCache(t)
	r := &repository{t, copyFixture(t, "../../../fixtures/examples/launchers", "launchers")}
	t.Chdir(r.dir)
	r.write("halted.yaml", `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: halted}
given: {operator: VirtualMachine}
timeline:
  - {at: 30s, apply: {sample: VirtualMachine}}
  - {name: halted, at: 1m, patch: {kind: VirtualMachine.kubevirt.io, name: default/vm, merge: {spec: {runStrategy: Halted}}}}
until: 2m
expect:
  - {name: stops, eventually: 'vm("default/vm").status.printableStatus == "Stopped"', of: halted, within: 10s}
`)
	return r
}

func (r *repository) reportStops() {
	r.replace("pkg/virt-controller/watch/application.go", "reportsStops = false", "reportsStops = true")
}

// The program does nothing without its namespace, its configuration and a kind that only its Go source defines.
func TestRunWithKindsFromTheSourceOfACheckout(t *testing.T) {
	r := newLaunchersRepository(t)
	r.reportStops()
	expect(t, []string{"run", "halted.yaml", "--repeat", "2"}, exitOK)
	r.write("vm-runs.yaml", strings.Replace(vmRunsWith(ofOwnTree), "[virt-controller]", "[kubelet]", 1))
	expect(t, []string{"run", "vm-runs.yaml", "--repeat", "2"}, exitOK) // the program gets its configuration without given.operator
	r.replace("vm-runs.yaml", "given: {", "given: {without: [KubeVirt/kubevirt], ")
	expect(t, []string{"run", "vm-runs.yaml"}, exitFailed, "runs")
	expect(t, []string{"validate"}, exitOK) // the pack's scenarios
	r.replace("pkg/names/names.go", `Version: "v1"`, `Version: "v1alpha3"`)
	expect(t, []string{"run", "halted.yaml"}, exitBadInput, "the pack for KubeVirt cannot start this version", "kubevirt.io/v1, found none")
}

func TestProveWithKindsFromTheSourceOfACheckout(t *testing.T) {
	if !night.Enabled() {
		t.Skip("nightly: TestRunWithKindsFromTheSourceOfACheckout runs the scenario with one revision")
	}
	r := newLaunchersRepository(t)
	for _, args := range [][]string{{"init"}, {"add", "."}, {"-c", "user.name=me", "-c", "user.email=me@example.com", "commit", "-m", "first"}} {
		r.runGit(args...)
	}
	r.reportStops()
	expect(t, []string{"diff", "HEAD", "--prove", "halted.yaml"}, exitOK)
}
