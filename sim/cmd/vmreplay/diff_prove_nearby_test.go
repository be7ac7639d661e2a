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

	const tried = "3 similar schedules did not show the bug, with delays of up to 1m0s"
	r.replace("cmd/widgets.go", `o.mistake == "stale" || `, "")
	expect(t, prove, exitOK, `"outcome": "proven"`, `"tried": 3`, tried)
	expect(t, compare, exitOK, tried)
	expect(t, run, exitOK, tried)

	// The operator watches no Pods, so nothing can take the place of this fault.
	r.replace(saved[0], "- point: 'operator: deliver ConfigMap", "- point: 'operator: deliver Pod")
	expect(t, run, exitFailed, "no similar one to try", "add optional: true")
	expect(t, strings.Fields("run vmreplay/found --trees vmreplay/trees.yaml"), exitOK, "1 warning")
	r.replace(saved[0], "- point: ", "- optional: true\n    point: ")
	expect(t, run, exitOK, "no similar one to try")
}

// The saved fault delays the event of a new ConfigMap for a few milliseconds.
func TestASleepIsNoFixOfAScenario(t *testing.T) {
	r := newPlainRepository(t, "stale")
	t.Chdir(r.dir)
	r.commitAll()
	found := r.try("--budget 3 --scenario widget-created", exitFailed)
	id := lineAfter(t, found, replayLabel+"vmreplay run ")
	prove := []string{"diff", "HEAD", "--prove", id, "--format", "json"}
	run := []string{"run", id}

	const afterCreate = "!o.has(folder, part, w) {\n\t\t\treturn err\n\t\t}\n"
	r.replace("cmd/widgets.go", afterCreate, afterCreate+"\t\ttime.Sleep(50 * time.Millisecond)\n")
	const stillFails = "the saved schedule passes, but this similar one fails"
	first := expect(t, prove, exitFailed, `"outcome": "red-nearby"`, stillFails, "comes 1s late")
	if again := expect(t, prove, exitFailed); again != first {
		t.Errorf("two proofs differ:\n%s\n%s", first, again)
	}
	expect(t, run, exitFailed, stillFails)
	expect(t, []string{"test", "--replay", id}, exitBadInput, "found the finding of a scenario: pass it alone to vmreplay run")

	const tried = "did not show the bug, with delays of up to 1m0s"
	r.replace("cmd/widgets.go", `o.mistake == "stale" || `, "")
	expect(t, prove, exitOK, `"outcome": "proven"`)
	expect(t, run, exitOK, tried)
}
