package main

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/generated"
)

// uneventfulScenario lacks its checks. Nothing happens in it.
const uneventfulScenario = `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: idle}
given: {fixtures: [ovn/vm-on-node-a]}
controllers: [{name: kube-ovn-controller, type: kube-ovn}]
until: 20s
expect:
`

const (
	forgottenDeletion = "  - {name: repairs, repairs: true}\n  - {name: cleans-up, cleansUp: true}\n"
	generalChecks     = "  - {name: deletions-end, deletionsComplete: 10s}\n  - {name: complaints-end, noStaleNotFound: 10s}\n"
)

// writeScenarios writes each text into a file of the working directory, and gives the scenario that file's name.
func writeScenarios(t *testing.T, texts map[string]string) {
	t.Helper()
	for file, text := range texts {
		write(t, ".", map[string]string{file: strings.Replace(text, "name: idle", "name: "+strings.TrimSuffix(file, ".yaml"), 1)})
	}
}

func TestACheckThatCouldNotHaveFailedLeavesNoVerdict(t *testing.T) {
	t.Chdir(t.TempDir())
	writeScenarios(t, map[string]string{
		"oracles.yaml": uneventfulScenario + forgottenDeletion,
		"meant.yaml":   uneventfulScenario + "  - {name: cleans-up, cleansUp: true, allowAbsent: true}",
	})
	answers(t, "run oracles.yaml --variant both", exitInconclusive, `check "repairs": it could not have failed`, `check "cleans-up": it could not have failed`)
	answers(t, "run oracles.yaml --variant both --budget 2 --jobs 1", exitInconclusive, "could not have failed")
	answers(t, "run oracles.yaml --variant both --strict", exitFailed, "could not have failed")
	answers(t, "run meant.yaml --variant both --strict", exitOK, "0 unexpected")
}

func TestACheckThatNeverAppliedIsNeitherRedNorGreen(t *testing.T) {
	t.Chdir(t.TempDir())
	const (
		head       = "apiVersion: vmreplay/v1alpha1\nkind: Scenario\nmetadata: {name: idle}\nuntil: 5s\n"
		misspelled = head + "expect:\n  - {name: c, never: 'pod(\"default/wep\").status.phase == \"Failed\"'}\n"
		untried    = head + "expect:\n  - {name: c, eventually: 'pods().size() > 1', ofWhen: 'pods().size() > 0', within: 1s}\n"
		red        = "verdicts: {red: {none: [c]}}\n"
		warning    = "it fails only because it never applied"
	)
	writeScenarios(t, map[string]string{
		"green.yaml": misspelled, "red.yaml": misspelled + red, "untried.yaml": untried + red, "cut.yaml": head,
		"meant.yaml":    strings.Replace(untried, "1s", "1s, allowAbsent: true", 1) + red,
		"violated.yaml": misspelled + "  - {name: d, always: 'pods().size() > 0'}\n",
	})
	for _, file := range []string{"green.yaml", "red.yaml", "untried.yaml"} {
		answers(t, "run "+file, exitInconclusive, warning)
		answers(t, "run --strict "+file, exitFailed, warning)
	}
	answers(t, "run green.yaml --budget 2 --jobs 1", exitInconclusive, warning)
	answers(t, "run violated.yaml --budget 2 --jobs 1", exitFailed, "1 new finding")
	answers(t, "run --strict meant.yaml", exitOK, "0 unexpected")
	answers(t, "run violated.yaml", exitFailed, "red by c, d")
	answers(t, "run --strict cut.yaml", exitFailed, "neither a check nor a controller")
}

func TestOnlyTheUsersChecksOfAGeneratedScenarioMustApply(t *testing.T) {
	dir := t.TempDir()
	t.Chdir(dir)
	file := filepath.Join(dir, "idle.yaml")
	if _, err := generated.Write(file, []byte(uneventfulScenario+generalChecks)); err != nil {
		t.Fatal(err)
	}
	text := readFile(t, file)
	allOracles := forgottenDeletion + "  - {name: recovers, recovers: true}\n  - {name: path-independent, pathIndependent: true}\n  - {name: input-stays, inputStays: true}\n"
	writeScenarios(t, map[string]string{
		"edited.yaml":   strings.Replace(text, "20s", "30s", 1),
		"unmarked.yaml": uneventfulScenario + generalChecks + allOracles,
		"added.yaml":    text + forgottenDeletion,
	})
	for _, name := range []string{"idle.yaml", "edited.yaml", "unmarked.yaml"} {
		answers(t, "run --variant both --strict "+name, exitOK, "0 unexpected")
	}
	answers(t, "run --variant both added.yaml", exitInconclusive, `check "cleans-up": it could not have failed`)
}

func TestAKeyThatTheChartDoesNotKnowFailsStrict(t *testing.T) {
	shareBuildCache(t)
	t.Chdir(copyFixture(t, "testdata/misspelled", "shop"))
	const warning = `does not know the key "fastmode", so Helm ignores it (did you mean "fastMode"?)`
	answers(t, "run order.yaml --values misspelled.yaml", exitOK, "--values: the chart in chart "+warning)
	answers(t, "run order.yaml --values misspelled.yaml --strict", exitFailed, "--strict: --values: the chart in chart "+warning)
	answers(t, "run order.yaml --values production.yaml --strict", exitFailed, "gets-ready")

	const project = "apiVersion: vmreplay/v1alpha1\nkind: Project\nanswers: [{chartValues: {%s}}]\n"
	write(t, ".", map[string]string{"vmreplay.yaml": fmt.Sprintf(project, "fastmode: true, workers: 4")})
	answers(t, "run order.yaml --strict", exitFailed, "vmreplay.yaml:3:11: chartValues: the chart in chart "+warning)
	write(t, ".", map[string]string{"vmreplay.yaml": fmt.Sprintf(project, "fastMode: false, workers: 4")})
	answers(t, "run order.yaml --strict", exitOK, "0 unexpected")
}

func TestAMillionPodsAreRefused(t *testing.T) {
	t.Chdir(t.TempDir())
	const header = "apiVersion: vmreplay/v1alpha1\nkind: Scenario\nmetadata: {name: idle}\nuntil: 1h\nexpect: [{name: calm, settles: 50m}]\n"
	workload := func(kind string, replicas int) string {
		return fmt.Sprintf(`{apiVersion: apps/v1, kind: %s, metadata: {name: web, namespace: default}, spec: {replicas: %d, selector: {matchLabels: {app: web}},
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: web}]}}}}`, kind, replicas)
	}
	writeScenarios(t, map[string]string{
		"given.yaml":     header + "given: {fakes: cluster, objects: [" + workload("StatefulSet", 1_000_000) + "]}",
		"overflows.yaml": header + "given: {fakes: cluster, objects: [" + workload("Deployment", 1<<32+1) + "]}",
		"scaled.yaml": header + "given: {fakes: cluster, objects: [" + workload("Deployment", 1) + "]}\n" +
			"timeline: [{at: 10s, patch: {kind: Deployment, name: default/web, merge: {spec: {replicas: 1000000}}}}]",
	})
	answers(t, "run given.yaml --repeat 2", exitInconclusive, "at most 10000 pods", "the scenario has set StatefulSet default/web to 1000000")
	answers(t, "run overflows.yaml", exitBadInput, "number 4294967297", "replicas of type int32")
	answers(t, "run scaled.yaml --repeat 2", exitInconclusive, "at most 10000 pods", "user has set Deployment default/web to 1000000")
}

func TestAFaultOfASearchMaySupplyThePremise(t *testing.T) {
	t.Chdir(t.TempDir())
	write(t, ".", map[string]string{"retries.yaml": `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: retries}
given: {fixtures: [ovn/vm-on-node-a], fakes: [scheduler, kubelet, ovn, virt-controller, virt-handler]}
controllers: [{name: kube-ovn-controller, type: kube-ovn}]
timeline:
  - {at: 1s, apply: {apiVersion: kubevirt.io/v1, kind: VirtualMachineInstanceMigration, metadata: {name: move, namespace: default}, spec: {vmiName: vm}}}
until: 1m
expect: [{name: backs-off, retriesBackOff: true}]
`})
	answers(t, "run retries.yaml --variant none", exitInconclusive, "lacks a reconcile that fails")
	answers(t, "run retries.yaml --variant none --budget 40 --jobs 1", exitOK, "40 schedules")
}
