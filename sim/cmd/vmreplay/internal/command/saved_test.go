package command

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/command/saved"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/suite/plainrun"
)

// The things that savedThings provides.
const (
	suiteID, scenarioID, traceID, unknownID = "aaaaaaaa", "bbbbbbbb", "cccccccc", "dddddddd"

	suiteFile    = "till/testdata/vmreplay/aaaaaaaa.yaml"
	damagedFile  = "till/testdata/vmreplay/eeeeeeee.yaml"
	scenarioFile = "found/web-bbbbbbbb.yaml"
)

const suiteFinding = `apiVersion: vmreplay/v1alpha1
kind: SuiteFinding
id: aaaaaaaa
class: test
package: ./till
date: 2026-05-01T00:00:00Z
seed: 1
tests: [{test: TestRings, schedule: [{point: 'controller: create Pod #1', delay: 1ms}]}]
`

// savedThings enters a module that has one saved thing of each kind.
func savedThings(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	t.Setenv("HOME", t.TempDir())
	t.Chdir(t.TempDir())
	for path, text := range map[string]string{"go.mod": "module shop\n", suiteFile: suiteFinding, damagedFile: "kind: [", scenarioFile: ""} {
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	here, _ := os.Getwd()
	if err := scenariofiles.AddRecord(scenariofiles.FindingRecord{ID: scenarioID, Repository: here, Scenario: filepath.Join(here, scenarioFile), Variant: "none"}); err != nil {
		t.Fatal(err)
	}
	if err := (&plainrun.TracedCommand{Trace: traceID}).Remember(); err != nil {
		t.Fatal(err)
	}
}

func TestSavedThingsHaveKinds(t *testing.T) {
	savedThings(t)
	for text, want := range map[string]saved.ArgumentKind{
		suiteID: saved.SuiteFinding, suiteFile: saved.SuiteFinding, scenarioID: saved.ScenarioFinding, traceID: saved.Trace,
		scenarioFile: saved.Path, unknownID: saved.Path, "till": saved.Path, "": saved.Path,
	} {
		arg, err := saved.Resolve(text)
		if err != nil || arg.Kind != want || arg.Text != text {
			t.Errorf("%q: want the kind %d, got %+v and %v", text, want, arg, err)
		}
		if (arg.Race != nil) != (want == saved.SuiteFinding) || (arg.Traced != nil) != (want == saved.Trace) {
			t.Errorf("%q: the value does not fit the kind: %+v", text, arg)
		}
	}
	for _, text := range []string{damagedFile, "eeeeeeee"} {
		if _, err := saved.Resolve(text); err == nil || !strings.Contains(err.Error(), damagedFile) {
			t.Errorf("%s: want an error about the damaged file, got %v", text, err)
		}
	}
}

func TestAShortenedOrMistypedIDGetsASuggestion(t *testing.T) {
	savedThings(t)
	for text, want := range map[string]string{"aaaa": suiteID, "aaa1aaaa": suiteID, "bbbbbbbbb": scenarioID, "bbbbb": scenarioID, "cccc1ccc": traceID} {
		if _, err := saved.Resolve(text); err == nil || !strings.HasSuffix(err.Error(), "did you mean "+want+"?") {
			t.Errorf("%s: want the suggestion %s, got %v", text, want, err)
		}
	}
	for _, text := range []string{"aaa", "dddd", "ipv6"} {
		if _, err := saved.Resolve(text); err != nil {
			t.Errorf("%s may be the name of a scenario, got %v", text, err)
		}
	}
}

func TestARefusalNamesTheCommandsThatTakeTheArgument(t *testing.T) {
	savedThings(t)
	for _, c := range []struct {
		rule       saved.ArgumentRule
		text, want string
	}{
		{saved.ScenariosOrFinding, suiteID, `aaaaaaaa: expected a scenario or its finding, found the finding of a suite, which is the test "TestRings" in ./till`},
		{saved.AnyFinding, traceID, "found the trace of a plain run: vmreplay show cccccccc repeats"},
		{saved.OnlySuiteFinding, scenarioID, "found the finding of a scenario: pass it alone to vmreplay run"},
		{saved.OnlySuiteFinding, scenarioFile, "found a path that holds none"},
		{saved.OnlyTrace, unknownID, "neither in this module nor in the cache"},
	} {
		if _, err := c.rule.Resolve(c.text); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("want %q, got %v", c.want, err)
		}
	}
	if all, err := saved.AnyFinding.ResolveAll([]string{suiteID, scenarioID, scenarioFile}); err != nil || len(all) != 3 {
		t.Errorf("want three arguments, got %v and %v", all, err)
	}
}

func TestTheIDOfAScenarioBringsTheSettingsOfItsSearch(t *testing.T) {
	savedThings(t)
	var s scenariofiles.Selection
	paths, _, err := saved.ScenarioFiles(&s, []string{scenarioID})
	if err != nil || len(paths) != 1 || !strings.HasSuffix(paths[0], scenarioFile) || s.Variant != "none" {
		t.Errorf("got %q, the variant %q and %v", paths, s.Variant, err)
	}
	for want, texts := range map[string][]string{
		"one finding at a time": {scenarioFile, scenarioID}, "repeat the search": {unknownID}, "pass it alone": {scenarioFile, suiteID},
	} {
		if _, _, err := saved.ScenarioFiles(&s, texts); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: want %q, got %v", texts, want, err)
		}
	}
}
