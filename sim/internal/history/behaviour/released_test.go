package behaviour_test

import (
	"encoding/json"
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/history/behaviour"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
)

// A comparison has the fields and values that diff of release 9a7be061 wrote for the same differences.
func TestComparisonKeepsItsReleasedJSON(t *testing.T) {
	archive, err := os.ReadFile("../../../../fixtures/releases/9a7be061/diff.txtar")
	if err != nil {
		t.Fatal(err)
	}
	_, report, _ := strings.Cut(string(archive), "\n-- diff.json --\n")
	var released, current map[string]any
	if err := json.Unmarshal([]byte(report), &released); err != nil {
		t.Fatal(err)
	}
	delete(released, "reports") // these have the format of try

	configMap := func(name string) engine.Ref { return engine.Ref{Kind: "ConfigMap", Namespace: "default", Name: name} }
	comparison := behaviour.NewChanges("465c0b069151d88b926ac39cb8c2feef4c93cbc9")
	comparison.Differences = behaviour.Delta{
		{Aspect: behaviour.Objects, Difference: oracle.Difference{Object: configMap("example-0"), Change: oracle.Missing}},
		{Aspect: behaviour.Objects, Difference: oracle.Difference{Object: configMap("example-j6q29"), Change: oracle.Extra}},
	}.Entries("the user creates the sample Widget")
	text, err := json.Marshal(comparison)
	if err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(text, &current); err != nil {
		t.Fatal(err)
	}
	for _, entry := range released["differences"].([]any) { // that release compared only objects
		entry.(map[string]any)["aspect"] = "objects"
	}
	for key, want := range released {
		if diff := cmp.Diff(want, current[key]); diff != "" {
			t.Errorf("%s (-released +current):\n%s", key, diff)
		}
	}
}
