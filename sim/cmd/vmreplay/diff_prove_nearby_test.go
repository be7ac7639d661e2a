package main

import (
	"path/filepath"
	"strings"
	"testing"
)

// The saved fault delays the event of a ConfigMap with a generated name. Both the false and the true fix change that name.
func TestRenamingTheObjectOfASavedFaultIsNoFix(t *testing.T) {
	r := newPlainRepository(t, "stale")
	t.Chdir(r.dir)
	r.try("--budget 3 --scenario widget-created --keep vmreplay", exitFailed)
	r.commitAll()
	saved, _ := filepath.Glob("vmreplay/found/*.yaml")
	if len(saved) != 1 {
		t.Fatalf("want one finding, got %q", saved)
	}
	prove := strings.Fields("diff HEAD --prove vmreplay/found --format json")
	compare := strings.Fields("diff HEAD --scenarios vmreplay/found --format summary")
	run := strings.Fields("run vmreplay/found --trees vmreplay/trees.yaml --strict --format json")

	const stillFails = "but this similar one fails: operator: deliver ConfigMap default/example-part-"
	r.replace("cmd/widgets.go", `-1, w.Metadata.Name+"-", ""`, `-1, w.Metadata.Name+"-part-", ""`)
	first := expect(t, prove, exitFailed, `"outcome": "red-nearby"`, stillFails)
	if again := expect(t, prove, exitFailed); again != first {
		t.Errorf("two proofs differ:\n%s\n%s", first, again)
	}
	expect(t, compare, exitFailed, "passes on neither revision", stillFails)
	expect(t, run, exitFailed, stillFails)

	const tried = "4 similar schedules did not show the bug, with delays of up to "
	r.replace("cmd/widgets.go", `o.mistake == "stale" || `, "")
	expect(t, prove, exitOK, `"outcome": "proven"`, `"tried": 4`, tried)
	expect(t, compare, exitOK, tried)
	expect(t, run, exitOK, tried)

	// The operator watches no Pods, so nothing can take the place of this fault.
	r.replace(saved[0], "- point: 'operator: deliver ConfigMap", "- point: 'operator: deliver Pod")
	expect(t, run, exitFailed, "no similar one to try", "add optional: true")
	expect(t, strings.Fields("run vmreplay/found --trees vmreplay/trees.yaml"), exitInconclusive, "1 warning")
	expect(t, compare, exitInconclusive, "add optional: true")
	r.replace(saved[0], "- point: ", "- optional: true\n    point: ")
	expect(t, run, exitOK, "no similar one to try")
}

// afterCreate is the place at which a false fix waits for the cache.
const afterCreate = "!o.has(folder, part, w) {\n\t\t\treturn err\n\t\t}\n"

// The saved fault delays the event of a new ConfigMap for a few milliseconds.
func TestASleepIsNoFixOfAScenario(t *testing.T) {
	r := newPlainRepository(t, "stale")
	t.Chdir(r.dir)
	r.commitAll()
	found := r.try("--budget 3 --scenario widget-created", exitFailed)
	id := lineAfter(t, found, replayLabel+"vmreplay run ")
	prove := []string{"diff", "HEAD", "--prove", id, "--format", "json"}
	run := []string{"run", id}

	r.replace("cmd/widgets.go", afterCreate, afterCreate+"\t\ttime.Sleep(50 * time.Millisecond)\n")
	const stillFails = "the saved schedule passes, but this similar one fails"
	first := expect(t, prove, exitFailed, `"outcome": "red-nearby"`, stillFails, "comes 1s late")
	if again := expect(t, prove, exitFailed); again != first {
		t.Errorf("two proofs differ:\n%s\n%s", first, again)
	}
	expect(t, run, exitFailed, stillFails)
	expect(t, []string{"test", "--replay", id}, exitBadInput, "found the finding of a scenario: pass it alone to vmreplay run")

	const tried = "did not show the bug, with delays of up to "
	r.replace("cmd/widgets.go", `o.mistake == "stale" || `, "")
	expect(t, prove, exitOK, `"outcome": "proven"`)
	expect(t, run, exitOK, tried)
}

func TestASleepIsNoFixOfAnInformerDelay(t *testing.T) {
	r := newPlainRepository(t, "stale")
	t.Chdir(r.dir)
	delays := map[string]string{"lag": "lag: 20ms", "hold": "hold: {from: 4s, until: 6s}"}
	for name, delay := range delays {
		r.write(name+".yaml", `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: `+name+`}
given:
  crds: [config/crd]
  objects: [{apiVersion: v1, kind: Namespace, metadata: {name: widgets}}]
controllers: [{name: operator, type: tree}]
informerDelays: [{process: operator, kind: ConfigMap, `+delay+`}]
timeline:
  - at: 5s
    apply: {apiVersion: operator.example/v1, kind: Widget, metadata: {name: example, namespace: default}, spec: {size: 1}}
until: 3m
expect: [{name: one-part, never: 'configmaps().filter(c, has(c.metadata.ownerReferences)).size() > 1'}]
`)
	}
	r.commitAll()
	prove := strings.Fields("diff HEAD --prove lag.yaml --prove hold.yaml --format json")
	base := r.read("cmd/widgets.go")
	for _, sleep := range []string{"3 * time.Second", "100 * time.Second"} {
		r.write("cmd/widgets.go", strings.Replace(base, afterCreate, afterCreate+"\t\ttime.Sleep("+sleep+")\n", 1))
		if out := expect(t, prove, exitFailed); strings.Count(out, `"outcome": "red-nearby"`) != len(delays) {
			t.Errorf("want every scenario to refuse a sleep of %s, got\n%s", sleep, out)
		}
	}
	if out := expect(t, prove, exitFailed, "add --report html=FILE"); strings.Contains(out, "vmreplay show") {
		t.Errorf("want no command that shows only the passing schedule, got\n%s", out)
	}
	r.write("cmd/widgets.go", strings.Replace(base, `o.mistake == "stale" || `, "", 1))
	if first, again := expect(t, prove, exitOK, "with delays of up to 2m55s"), expect(t, prove, exitOK); again != first {
		t.Errorf("two proofs differ:\n%s\n%s", first, again)
	}
}
