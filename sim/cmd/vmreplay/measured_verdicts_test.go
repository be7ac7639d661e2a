package main

import (
	"io/fs"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"

	"github.com/vmreplay/vmreplay/scenarios"
)

// These ten cases were measured on Deckhouse's real controller, with the first and the later release of its patch, in
// the community and the enterprise edition. TestScenarios in scenarios checks that the model gives the written verdicts.
func TestMeasuredVerdictsOfDeckhouse(t *testing.T) {
	variants := []string{"vm-placement", "placement", "placement-ee", "level", "level-ee"}
	want := map[string]string{
		"kubevirt-still-starting.yaml":   "green green red green green",
		"own-phase-still-starting.yaml":  "red red red green green",
		"pod-deletion-refused.yaml":      "red red red green green",
		"pod-not-listed-as-active.yaml":  "red red red green green",
		"wrong-affinity.yaml":            "green green green green green",
		"wrong-class-node-selector.yaml": "red green green green green",
		"wrong-class-tolerations.yaml":   "red green green green green",
		"wrong-node-selector.yaml":       "green green green green green",
		"wrong-tolerations.yaml":         "green green green green green",
		"wrong-topology-spread.yaml":     "red red red green green",
	}
	files, err := fs.Glob(scenarios.FS, "deckhouse/*.yaml")
	if err != nil {
		t.Fatal(err)
	}
	got := map[string]string{}
	for _, file := range files {
		var s struct {
			Metadata struct{ Labels []string }
			Verdicts struct {
				Green []string
				Red   map[string]any
			}
		}
		text, err := scenarios.FS.ReadFile(file)
		if err == nil {
			err = yaml.Unmarshal(text, &s)
		}
		if err != nil {
			t.Fatalf("%s: %v", file, err)
		}
		if !slices.Contains(s.Metadata.Labels, "measured") {
			continue
		}
		var cells []string
		for _, variant := range variants {
			if slices.Contains(s.Verdicts.Green, variant) {
				cells = append(cells, "green")
			} else if s.Verdicts.Red[variant] != nil {
				cells = append(cells, "red")
			}
		}
		got[path.Base(file)] = strings.Join(cells, " ")
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("the written verdicts differ (-measured +written):\n%s", diff)
	}
}
