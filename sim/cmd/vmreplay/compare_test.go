package main

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// inTrees changes into a copy of testdata/trees with additional files.
func inTrees(t *testing.T, files map[string]string) {
	t.Helper()
	shareBuildCache(t)
	t.Chdir(copyFixture(t, "testdata/trees", "trees"))
	for name, text := range files {
		if err := errors.Join(os.MkdirAll(filepath.Dir(name), 0o700), os.WriteFile(name, []byte(text), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
}

// answers runs a command line, and checks its exit code and that its output contains the texts.
// Runs of white space in the output count as one space.
func answers(t *testing.T, line string, want int, texts ...string) {
	t.Helper()
	code, out, err := call(t, strings.Fields(line)...)
	said := strings.Join(strings.Fields(out+err), " ")
	for _, text := range texts {
		if code != want || !strings.Contains(said, text) {
			t.Errorf("%s: want exit code %d and %q, got %d\n%s%s", line, want, text, code, out, err)
		}
	}
}

const castOfTwo = `apiVersion: vmreplay/v1alpha1
kind: Project
trees:
  - {name: maker, dir: maker, package: ./ctl, binding: binding_test.go.txt, patches: 'patches/*.diff', plays: kube-ovn, as: [none=none, all=both]}
  - {name: copier, dir: copier, package: ./ctl, binding: binding_test.go.txt, plays: scheduler, objects: [installed.yaml]}
`

// No model creates ConfigMaps, so a blue copy proves that both trees ran, one of them with its
// patch.
const ofModels = `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: models}
given: {fakes: [scheduler], settings: {scheduler.latency: 1s}}
controllers: [{name: ports, type: kube-ovn}]
until: 10s
expect:
  - {name: not-blue, allowAbsent: true, never: 'configmap("default/second") != null && configmap("default/second").data.color == "blue" && secret("default/licence") != null'}
`

// If the scenario and a tree's objects share a name, the scenario's object wins.
const ownLicence = `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: own}
given: {fakes: [scheduler], objects: [{apiVersion: v1, kind: Secret, metadata: {name: licence, namespace: default, labels: {of: mine}}}]}
controllers: [{name: ports, type: kube-ovn}]
expect: [{name: not-mine, never: 'secret("default/licence").metadata.?labels.hasValue()'}]
`

const licence = "apiVersion: v1\nkind: Secret\nmetadata: {name: licence, namespace: default}\n"

func TestCompare(t *testing.T) {
	inTrees(t, map[string]string{"vmreplay.yaml": castOfTwo, "models.yaml": ofModels, "installed.yaml": licence, "own.yaml": ownLicence})
	answers(t, "compare models.yaml", exitFailed,
		"models none pass pass maker, copier", "models both pass fail! maker, copier", "2 runs: 1 alike, 1 not",
		"real: vmreplay show models.yaml --variant both --seed 1 --real all not-blue fails at 1.4",
		"3 of the runs: skipped, because no tree replaces their variant of kube-ovn", "name both, none")
	answers(t, "compare models.yaml --real maker", exitOK, "2 runs: 2 alike")
	answers(t, "show models.yaml --variant both --real all", exitFailed, "kube-scheduler create ConfigMap default/second")
	answers(t, "run models.yaml --variant none --real all --repeat 20", exitOK, "ports is the tree maker with the patch set none, kube-scheduler is the tree copier")
	answers(t, "run models.yaml --trees vmreplay.yaml", exitOK, "only models run, and no source tree of vmreplay.yaml")
	answers(t, "compare own.yaml --variant none --trees vmreplay.yaml", exitFailed, "own none fail fail! maker, copier not-mine",
		"model: vmreplay show own.yaml --variant none --seed 1 --trees vmreplay.yaml not as the scenario says")
	answers(t, "explore models.yaml --variant both --real all --budget 5 --jobs 1 --out found --expect-red", exitFailed, "not-blue")
	answers(t, "run found --real all", exitOK, "0 unexpected")
	answers(t, "run found", exitFailed, "variant both: pass")
	found, _ := filepath.Glob("found/*.yaml")
	if text, err := os.ReadFile(found[0]); !strings.Contains(string(text), "No source tree replaces scheduling-retry, target-pod-retry, wake") {
		t.Errorf("want the model's verdicts marked, got %v\n%s", err, text)
	}
}

// A real program that replaces a fake ignores all of the fake's settings except its latency.
func TestSettingsOfAReplacedFake(t *testing.T) {
	scenario := strings.Replace(ofModels, "[scheduler], settings: {scheduler.latency: 1s}", "[kubelet], settings: {kubelet.startLatency: 1s}", 1)
	inTrees(t, map[string]string{"vmreplay.yaml": strings.Replace(castOfTwo, "scheduler", "kubelet", 1), "models.yaml": scenario, "installed.yaml": licence})
	answers(t, "run models.yaml --variant none --real all", exitOK, "the setting kubelet.startLatency has no effect")
}

// gate varies the patches of one tree while the other trees replace models and fakes.
func TestGateOfACast(t *testing.T) {
	scenario := ofModels + "verdicts: {red: {both: [not-blue]}, green: [none, scheduling-retry, target-pod-retry, wake]}\n"
	inTrees(t, map[string]string{"vmreplay.yaml": castOfTwo, "models.yaml": scenario, "installed.yaml": licence})
	answers(t, "gate --real all --scenarios models.yaml", exitOK, "kube-ovn none only-blue models green red", "OWNS", "2 runs: 2 as expected")
	answers(t, "gate --real maker --scenarios models.yaml", exitFailed, "changes no verdict")
	answers(t, "gate --real all --tree copier --scenarios models.yaml", exitBadInput, `unknown tree with patches that replaces a controller "copier"`)
}

// Mistakes in which source tree replaces which controller are reported before the build. One tree
// does not compile, so a build would fail with a different error.
func TestInvalidReplacements(t *testing.T) {
	for _, wrong := range []struct{ old, new, flags, text string }{
		{"plays: scheduler", "plays: sheduler", "", `vmreplay.yaml:5:86: unknown controller or fake "sheduler" (did you mean "scheduler"?)`},
		{"all=both", "all=boht", "", `vmreplay.yaml:4:5: the tree maker: as: unknown variant of kube-ovn "boht"`},
		{"all=both", "all=none", "", "the patch sets all and none both stand for none"},
		{", as: [none=none, all=both]", "", "", "expected a mapping from patch sets to variants of kube-ovn"},
		{"plays: scheduler", "plays: kube-ovn, as: [none=both]", "", "the trees maker and copier both replace kube-ovn, variant both"},
		{"plays: scheduler", "plays: scheduler, as: [none=both]", "", "the fake scheduler has no variants"},
		{"plays: scheduler", "plays: kubelet", "--real copier", "skipped, because they use none of the trees"},
		{"type: kube-ovn", "type: kube-ovn, leaderElection: default/ports", "", "models.yaml:5:15: ports elects a leader"},
		{"plays: scheduler, ", "", "", "add plays, or remove objects"},
		{"name: licence", "name: Licence", "", "installed.yaml:1:1: the API server refuses"},
		{"", "", "--real makr", `"makr" (did you mean "maker"?)`},
	} {
		t.Run(wrong.text, func(t *testing.T) {
			edit := strings.NewReplacer(wrong.old, wrong.new).Replace
			inTrees(t, map[string]string{"vmreplay.yaml": edit(castOfTwo), "models.yaml": edit(ofModels), "installed.yaml": edit(licence), "maker/ctl/broken.go": uncompilable})
			answers(t, "compare models.yaml "+wrong.flags, exitBadInput, wrong.text)
		})
	}
}

const uncompilable = "package ctl\n\nvar _ = undefined\n"

// The binding receives the name of the Lease that the scenario uses for leader election.
func TestLeaseReachesTheBinding(t *testing.T) {
	binding := editedBinding(t, `namespace, name := env.Lease(); env.Note("log", "info", "", "lease "+name+" in "+namespace)`)
	inTrees(t, map[string]string{"vmreplay.yaml": castOfTwo, "installed.yaml": licence, "binding_test.go.txt": binding,
		"models.yaml": strings.Replace(ofModels, "type: kube-ovn", "type: kube-ovn, leaderElection: default/ports", 1)})
	answers(t, "show models.yaml --variant none --real maker", exitOK, "lease ports in default")
}

// A comment that mentions env.Lease does not count as support for leader election.
func TestCommentIsNoLeaderElection(t *testing.T) {
	inTrees(t, map[string]string{"vmreplay.yaml": castOfTwo, "installed.yaml": licence, "binding_test.go.txt": editedBinding(t, `/* env.Lease() */`),
		"models.yaml": strings.Replace(ofModels, "type: kube-ovn", "type: kube-ovn, leaderElection: default/ports", 1)})
	answers(t, "show models.yaml --variant none --real maker", exitBadInput, "ports elects a leader", "election.Of(program)")
}

// editedBinding returns the binding of both trees, with a statement inserted at the start of its
// program.
func editedBinding(t *testing.T, first string) string {
	t.Helper()
	text, err := os.ReadFile("testdata/trees/binding_test.go.txt")
	if err != nil {
		t.Fatal(err)
	}
	return strings.Replace(string(text), "err := Run(", first+"; err := Run(", 1)
}
