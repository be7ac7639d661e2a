package cluster_test

import (
	"path/filepath"
	"testing"

	"github.com/vmreplay/vmreplay/sim"
)

// TestScenarios runs each scenario in testdata twice. All its checks must pass and be exercised.
func TestScenarios(t *testing.T) {
	files, _ := filepath.Glob("testdata/*.yaml")
	if len(files) == 0 {
		t.Fatal("want scenarios in testdata, found none")
	}
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			scenario, err := loadScenario(file)
			if err != nil {
				t.Fatal(err)
			}
			for _, c := range runTwice(t, scenario).Checks {
				if !c.OK || c.Vacuous {
					t.Errorf("%s: %s", c.Name, c.Message)
				}
			}
		})
	}
}

func loadScenario(file string) (*sim.Story, error) {
	simulator, err := sim.New()
	if err != nil {
		return nil, err
	}
	scenarios, err := simulator.Load(file)
	if err != nil {
		return nil, err
	}
	return scenarios[0], nil
}

// runTwice runs a scenario twice, and fails the test if the runs differ.
func runTwice(t *testing.T, scenario *sim.Story) *sim.Result {
	t.Helper()
	first, second := sim.Run(t, scenario, "none", sim.Options{Seed: 7}), sim.Run(t, scenario, "none", sim.Options{Seed: 7})
	if r := sim.Confirm(first, second); r.Status != sim.Judged {
		t.Fatal(r.Status, r.Detail)
	}
	return first
}
