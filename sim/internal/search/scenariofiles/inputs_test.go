package scenariofiles

import (
	"bytes"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

func TestFixturesAndVariablesAreInputsOfAScenario(t *testing.T) {
	hashWith := func(name, url string) []byte {
		t.Chdir(testfiles.New(t, map[string]string{
			"a.yaml":             "{apiVersion: vmreplay/v1alpha1, kind: Scenario, metadata: {name: a}, given: {fixtures: [base]}, until: 1s, expect: [{name: a, always: 'true'}]}",
			"fixtures/base.yaml": "{apiVersion: vmreplay/v1alpha1, kind: Fixture, objects: [{apiVersion: v1, kind: Namespace, metadata: {name: " + name + "}}]}",
		}))
		t.Setenv("ALERT_URL", url)
		if _, err := mask.ShellVariables(map[string]string{"ALERT_URL": mask.FromShell}); err != nil {
			t.Fatal(err)
		}
		loaded, err := new(CodeSource).Load([]string{"a.yaml"})
		if err != nil {
			t.Fatal(err)
		}
		return HashOfOuterInputs(loaded[0])
	}
	first := hashWith("north", "http://localhost/1")
	if !bytes.Equal(hashWith("north", "http://localhost/1"), first) {
		t.Error("want the same hash in another folder")
	}
	if bytes.Equal(hashWith("south", "http://localhost/1"), first) || bytes.Equal(hashWith("north", "http://localhost/2"), first) {
		t.Error("want another hash for another fixture, and for another variable")
	}
}
