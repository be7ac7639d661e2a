package replay

import (
	"os"
	"slices"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

func TestScenariosThatLoadingPassesOver(t *testing.T) {
	const text = `{"apiVersion": "vmreplay/v1alpha1", "kind": "Scenario"}`
	t.Chdir(t.TempDir())
	for _, name := range []string{"all/usual.yaml", "all/usual.yaml.orig", "all/saved.yaml.txt", "all/typo.yam", "all/loud.YAML", "all/data.json", "all/_old/set-aside.json", "elsewhere/linked.yaml", "elsewhere/named.yaml"} {
		testfiles.Write(t, name, text)
	}
	testfiles.Write(t, "all/report.json", `{"ok": true}`)
	if err := os.Symlink("../elsewhere", "all/link"); err != nil {
		t.Fatal(err)
	}
	named := &run.LoadedScenario{Scenario: &scenario.Scenario{}}
	named.Pos.File = "elsewhere/named.yaml"
	got := overlooked([]string{"all", "elsewhere/named.yaml"}, []scenariofiles.PlannedRun{{Scenario: named}})
	if want := []string{"all/data.json", "all/link/linked.yaml", "all/loud.YAML", "all/saved.yaml.txt", "all/typo.yam"}; !slices.Equal(got, want) {
		t.Errorf("expected %q, found %q", want, got)
	}
}
