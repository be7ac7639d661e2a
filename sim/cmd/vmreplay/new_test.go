package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

const starterFile = "vmreplay/scenarios/mine.yaml"

func TestNewScenarioRunsTheOperator(t *testing.T) {
	r := newRepository(t, "")
	t.Chdir(r.path("cmd"))
	before := len(r.files())
	expect(t, []string{"new", "scenario", "mine", "--kind", "Widgt"}, exitBadInput, `did you mean "Widget"`)
	expect(t, []string{"new", "scenario", "mine"}, exitOK, "vmreplay run mine")
	expect(t, []string{"new", "scenario", "mine"}, exitBadInput, "already exists")
	if added := len(r.files()) - before; added != 2 {
		t.Errorf("want only the scenario and the guesses, got %d new files", added)
	}
	expect(t, []string{"run", "--repeat", "2", "--strict"}, exitOK, "mine")
	expect(t, []string{"explain", "Widget"}, exitOK, "widgets() lists")

	r.replace(starterFile, "apply: {sample: Widget}", "apply: {sample: Widget, spec: {size: 3}}")
	expect(t, []string{"show", "mine", "--brief"}, exitOK, "ConfigMap default/example-2")

	// The starter's check fails if the operator does no work, and its replay prepares the operator again.
	r.replace(starterFile, "given:\n", "given:\n  without: [Secret/label]\n")
	if out := expect(t, []string{"run", "mine"}, exitFailed); strings.Contains(out, "--trees") {
		t.Errorf("want a replay command without files of the cache, got\n%s", out)
	}

	r.write("cmd/broken.go", "package main\n\nvar _ = missing\n")
	expect(t, []string{"validate"}, exitOK, "1 scenario is valid")
	r.replace(crdFile, "maximum: 5", "maximum: 2")
	if err := os.Remove(r.path("cmd/broken.go")); err != nil {
		t.Fatal(err)
	}
	expect(t, []string{"validate", "mine"}, exitBadInput, "mine.yaml:", "spec.size")
}

func TestNewScenarioAsksIfTheOperatorDoesNotStart(t *testing.T) {
	r := newNeedyRepository(t, "several")
	t.Chdir(r.dir)
	expect(t, []string{"new", "scenario", "mine"}, exitBadInput, "found no plug-in", "answer the question above")
	if _, err := os.Stat(starterFile); err == nil {
		t.Error("want no scenario")
	}
}

func TestNewScenarioInTheCheckoutOfAPack(t *testing.T) {
	r := newSwitchesRepository(t)
	t.Chdir(r.dir)
	expect(t, []string{"new", "scenario", "mine", "--controller", "tree"}, exitOK)
	expect(t, []string{"list"}, exitOK, "mine", "live-migration")
	const scenario = "apiVersion: vmreplay/v1alpha1\nkind: Scenario\nmetadata: {name: own}\ncontrollers: [{name: operator, type: tree}]\nexpect: [{name: none, never: 'size(subnets()) > 9'}]\n"
	r.write("own.yaml", scenario)
	expect(t, []string{"validate", "own.yaml", "mine"}, exitOK)
	r.replace("own.yaml", "type: tree", "type: kube-ovn")
	expect(t, []string{"run", "own.yaml"}, exitBadInput, "write {name: operator, type: tree}")
}

func TestSearchesTakeAStarter(t *testing.T) {
	r := newRepository(t, "stale").withoutEdits().withSwitchesOff()
	t.Chdir(r.dir)
	expect(t, []string{"new", "scenario", "mine"}, exitOK)
	const sample = "config/samples/widget.yaml" // the shrinker drops the creation of the Secret
	r.write(sample, r.read(sample)+"---\n{apiVersion: v1, kind: Secret, metadata: {name: spare}}\n")
	r.replace(starterFile, "expect:\n", "expect:\n  - {name: one-part, never: 'size(configmaps().filter(c, has(c.metadata.ownerReferences))) > 1'}\n")
	expect(t, []string{"explore", "mine", "--budget", "20", "--jobs", "1", "--out", "found"}, exitFailed, "one-part")
	found, _ := filepath.Glob("found/*")
	if saved := r.read(found[0]); !strings.Contains(saved, "operator: Widget") || !strings.Contains(saved, "- Secret/spare") || strings.Contains(saved, "crds:") {
		t.Errorf("want a finding without the Secret that refers to nothing in the cache, got\n%s", saved)
	}
	if _, out, err := call(t, "run", "found", "--verbose"); !strings.Contains(out, "one-part") {
		t.Errorf("want the finding replayed, got\n%s%s", out, err)
	}
	r.replace(starterFile, "> 1", "> 0")
	r.try("--budget 1", exitFailed, "The check one-part fails")
}

// The fix changes only a manifest, so each revision has to run with its own.
func TestProveTakesAStarter(t *testing.T) {
	r := newPlainRepository(t, "")
	r.commitAll()
	r.replace("config/samples/widget.yaml", "{name: example}", "{name: example, labels: {fixed: here}}")
	expect(t, []string{"new", "scenario", "mine"}, exitOK)
	prove := []string{"diff", "HEAD", "--prove", "mine"}
	expect(t, prove, exitFailed, "green on both")
	r.write(starterFile, r.read(starterFile)+`  - {name: labelled, eventually: 'has(widget("default/example").metadata.labels)', within: 1m}`+"\n")
	expect(t, prove, exitOK, "the fix is proven")
}
