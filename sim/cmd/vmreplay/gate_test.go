package main

import (
	"path/filepath"
	"strings"
	"testing"
)

const impossibleScenario = `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: own-red}
controllers: [{name: operator, type: tree}]
until: 10s
expect: [{name: impossible, eventually: 'port("vm.default").externalIDs.pod == "nobody"', within: 2s}]
`

func TestGateExcusesOnlyTheScenariosOfThePack(t *testing.T) {
	r := newSwitchesRepository(t)
	r.applyPatch("01-retry-unknown-node.diff")
	r.write("own-red.yaml", impossibleScenario)
	gate := []string{"gate", "--tree", r.dir, "--patches", filepath.Join(switchesPatches, "02-*.diff"), "--scenarios", "target-pod-not-created"}
	expect(t, gate, exitOK)
	out := expect(t, append(gate, "--scenarios", r.path("own-red.yaml")), exitFailed)
	if !strings.Contains(out, "verdict: own-red, patch set only-retry-missing-pod: expected green") || strings.Contains(out, "the gate accepts") {
		t.Errorf("want the user's scenario to fail the gate, got\n%s", out)
	}
}

func TestGateWithPackRejectsBadInput(t *testing.T) {
	r := newSwitchesRepository(t)
	r.write("same-node.yaml", strings.Replace(impossibleScenario, "own-red", "same-node", 1))
	expect(t, []string{"gate", "--pack", "--tree", r.dir, "--scenarios", r.path("same-node.yaml")}, exitBadInput, "rename your scenario")
	expect(t, []string{"gate", "--pack", "--tree", t.TempDir()}, exitBadInput, "--pack: expected a checkout")
	expect(t, []string{"gate", "--pack", "--tree", r.dir}, exitBadInput, "--patches: expected the patches")
}

func TestANamedScenarioThatIsLeftOutGivesNoVerdict(t *testing.T) {
	r := newSwitchesRepository(t)
	r.applyPatch("01-retry-unknown-node.diff")
	r.write("own-red.yaml", strings.Replace(impossibleScenario, "type: tree", "type: kube-ovn", 1))
	gate := []string{"gate", "--tree", r.dir, "--patches", filepath.Join(switchesPatches, "02-*.diff"), "--scenarios", "target-pod-not-created"}
	expect(t, append(gate, "--scenarios", r.path("own-red.yaml")), exitInconclusive, "found that it is left out")
}

func TestGateRejectsAnEmptyValueForItsPatches(t *testing.T) {
	t.Chdir(t.TempDir())
	expect(t, []string{"gate", "--patches", ""}, exitBadInput, "found an empty value")
}

func TestACheckThatNeverAppliesLeavesTheGateWithoutAVerdict(t *testing.T) {
	r := newSwitchesRepository(t)
	r.applyPatch("01-retry-unknown-node.diff")
	r.write("own-red.yaml", strings.Replace(impossibleScenario, "within: 2s", "ofWhen: 'pods().size() > 9', within: 2s", 1))
	gate := []string{"gate", "--tree", r.dir, "--patches", filepath.Join(switchesPatches, "02-*.diff"), "--scenarios", "target-pod-not-created"}
	expect(t, append(gate, "--scenarios", r.path("own-red.yaml")), exitInconclusive)
}

func TestNoRestrictionSilentlyDisablesACheck(t *testing.T) {
	r := newSwitchesRepository(t)
	r.applyPatch("01-retry-unknown-node.diff")
	restrictTo := func(set string) {
		r.write("own-red.yaml", strings.Replace(impossibleScenario, "within: 2s", "within: 2s, variants: ["+set+"]", 1))
	}
	restrictTo("all") // the only patch makes that set run under another name
	gate := []string{"gate", "--tree", r.dir, "--patches", filepath.Join(switchesPatches, "02-*.diff"), "--scenarios", r.path("own-red.yaml")}
	expect(t, gate, exitFailed, "own-red, patch set only-retry-missing-pod: expected green")
	restrictTo("only-typo")
	expect(t, []string{"run", "--strict", "--tree", r.dir, r.path("own-red.yaml")}, exitFailed, "1 check did not run")
}

func TestGateRejectsValuesThatItCannotApply(t *testing.T) {
	r := newSwitchesRepository(t)
	t.Chdir(r.dir)
	r.write("broken.yaml", "zone: [north\n")
	r.write("list.yaml", "- zone\n")
	r.write("values.yaml", "zone: north\n")
	for flags, want := range map[string]string{
		"--values missing.yaml":                                   "--values: open missing.yaml: no such file",
		"--values values.yaml --values broken.yaml":               "--values: failed to parse broken.yaml: cannot unmarshal yaml document: error converting YAML to JSON: yaml: line 1",
		"--values list.yaml":                                      "--values: failed to parse list.yaml: cannot unmarshal yaml document",
		"--values values.yaml":                                    "--values: the installation is not a Helm chart",
		"--values values.yaml --tree . --binding binding_test.go": "--values: expected a program that starts as its chart says",
	} {
		expect(t, append([]string{"gate", "--patches", filepath.Join(switchesPatches, "*.diff")}, strings.Fields(flags)...), exitBadInput, want)
	}
}

// addSwitchesChart adds a chart whose values set the namespace and one argument of the controller.
func (r *repository) addSwitchesChart() {
	r.write("chart/Chart.yaml", "{apiVersion: v2, name: switches, version: 1.0.0}")
	r.write("chart/values.yaml", "{namespace: kube-system, flag: --zone=south}")
	r.write("chart/templates/controller.yaml", `apiVersion: apps/v1
kind: Deployment
metadata: {name: switches-controller, namespace: "{{ .Values.namespace }}"}
spec: {template: {spec: {containers: [{name: controller, image: switches, args: [/switches/start.sh, "{{ .Values.flag }}"]}]}}}
`)
}

func TestValuesReachTheProgramOfAPack(t *testing.T) {
	r := newSwitchesRepository(t)
	t.Chdir(r.dir)
	r.addSwitchesChart()
	r.write("ours.yaml", "switches: {namespace: ours, flag: --zone=north}")
	r.write("unknown-flag.yaml", "flag: --no-such-flag")
	r.write("misspelled.yaml", "falg: --no-such-flag")
	expect(t, strings.Fields("run already-scheduled --repeat 2 --values ours.yaml"), exitOK, "chart now gives cmd/controller: --zone=north", "the namespace ours")
	expect(t, strings.Fields("run target-node-unknown --values ours.yaml"), exitFailed, "target-node-unknown, Kube-OVN: fail", "fixed by kubeovn/kube-ovn#6834")
	expect(t, strings.Fields("run live-migration --budget 20 --jobs 1 --values ours.yaml"), exitFailed, "live-migration, Kube-OVN: 20 schedules", "Trigger  Kube-OVN sees ", " stuck   ")
	r.write("own.yaml", `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: own}
controllers: [{name: operator, type: tree}]
until: 1s
expect: [{name: has-its-namespace, always: 'namespaces().exists(n, n.metadata.name == "ours")'}]
`)
	expect(t, strings.Fields("run own.yaml --values ours.yaml"), exitOK)
	out := expect(t, strings.Fields("run already-scheduled --values unknown-flag.yaml"), exitFailed)
	expect(t, strings.Fields("run already-scheduled --values misspelled.yaml"), exitOK, "--values changes no argument")
	replay := "show " + lineAfter(t, out, "vmreplay show ")
	shell(t, "vmreplay "+replay, exitFailed) // the run with other values has not replaced its files

	// The command names generated files, which later values cannot change.
	const refusal = "--values: expected the values with which "
	expect(t, strings.Fields(replay+" --values ours.yaml"), exitBadInput, refusal)
	expect(t, strings.Fields(replay+" --binding binding_test.go"), exitBadInput, "--values: expected a program that starts as its chart says")
	r.write("unknown-flag.yaml", "flag: --zone=east")
	expect(t, strings.Fields(replay), exitBadInput, refusal)
}
