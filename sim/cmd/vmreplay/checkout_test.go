package main

import (
	"os"
	"strings"
	"testing"
)

func TestNoScenarioOfTheRepositoryIsDropped(t *testing.T) {
	r := newPlainRepository(t, "")
	r.write("vmreplay/scenarios/.gitkeep", "")
	r.commitAll()
	for _, line := range []string{"run", "run --strict", "run --variant none"} {
		expect(t, strings.Fields(line), exitBadInput, "vmreplay new scenario NAME")
	}
	expect(t, strings.Fields("run --strict --controller nonesuch"), exitBadInput, "unknown type of controller")

	r.sample("{size: 1, shop: north}") // --prove needs a change
	text := r.read(r.guard("red", hasPart))
	r.write("more/tests/red.yaml", text)
	r.write("vmreplay.yaml", "apiVersion: vmreplay/v1alpha1\nkind: Project\nscenarios: [more/tests]\n")
	for _, line := range []string{"run red", "diff HEAD --prove red", "diff HEAD --prove red.yaml"} {
		expect(t, strings.Fields(line), exitBadInput, "expected one scenario with this name")
	}
	r.write("vmreplay/scenarios/other.yml", text)
	for _, line := range []string{"run --strict", "list", "diff HEAD"} {
		expect(t, strings.Fields(line), exitBadInput, "other.yml", "must end in .yaml")
	}
}

func TestNewScenarioForABinding(t *testing.T) {
	t.Chdir(newRepository(t, "").dir)
	expect(t, strings.Fields("new scenario x --controller tree"), exitOK, "wrote x.yaml", "--binding")
}

func TestExplainKnowsTheWordsOfAStarter(t *testing.T) {
	expect(t, []string{"explain", "sample"}, exitOK, "apply: {sample: ", "a field of vmreplay.yaml")
	for _, word := range []string{"allowAbsent", "operator", "without"} {
		expect(t, []string{"explain", word}, exitOK, word+": a field of")
	}
}

func TestStarterInAnotherFolder(t *testing.T) {
	r := newPlainRepository(t, "")
	t.Chdir(r.dir)
	const line = `scenarios: ["tests/foo.yaml"]`
	expect(t, strings.Fields("new scenario tests/foo"), exitOK, line)
	r.write("vmreplay.yaml", "apiVersion: vmreplay/v1alpha1\nkind: Project\n"+line+"\n")
	r.replace("tests/foo.yaml", "given:\n", "given:\n  objects: [{apiVersion: v1, kind: Node, metadata: {name: node-b}}]\n")
	r.replace("tests/foo.yaml", "expect:\n", "expect:\n  - {name: two-nodes, notAtEnd: 'size(nodes()) != 2'}\n")
	expect(t, strings.Fields("run --strict"), exitOK, "1 run: 1 as expected")
}

func TestHeadlinesOfDiffSayWhatWasNotTested(t *testing.T) {
	r := newPlainRepository(t, "")
	r.commitAll()
	r.replace(crdFile, "shop: {type: string}", "shop: {type: string}\n                note: {type: string, default: fragile}")
	r.guard("config", `widget("default/exampel") == null && has(widget("default/example").spec.note)`) // also the name of a folder
	expect(t, strings.Fields("diff HEAD --prove config --format summary"), exitOK, "1 warning, on which run --strict fails")

	// The base rejects the only sample.
	r.replace(crdFile, "maximum: 1", "maximum: 2")
	r.sample("{size: 2}")
	_, out, err := call(t, strings.Fields("diff HEAD --budget 1 --histories 0 --jobs 1 --format summary")...)
	if headline, _, _ := strings.Cut(out, "\n"); !strings.Contains(headline, "no behaviour was compared") {
		t.Errorf("want the gap in the headline, got\n%s%s", out, err)
	}
}

func TestRunUsesTheCurrentRoles(t *testing.T) {
	r := newPlainRepository(t, "")
	const roles = "config/manager/roles.yaml"
	r.write("config/manager/kustomization.yaml", "resources: [manager.yaml, roles.yaml]\n")
	r.write(roles, `apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: widgets}
rules: [{apiGroups: ["*"], resources: ["*"], verbs: ["*"]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: widgets}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: widgets}
subjects: [{kind: ServiceAccount, name: default, namespace: widgets}]
`)
	t.Chdir(r.dir)
	expect(t, strings.Fields("init --budget 1"), exitOK)
	run := strings.Fields("run --strict --repeat 2 widget-created")
	expect(t, run, exitOK)
	r.replace(roles, `verbs: ["*"]`, "verbs: [get, list, watch]")
	expect(t, run, exitFailed, "no-forbidden")

	// Without a readable installation, the copies still run.
	if err := os.Remove(r.path(managerFile)); err != nil {
		t.Fatal(err)
	}
	expect(t, run, exitOK)
}
