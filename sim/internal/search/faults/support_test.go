package faults

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/simulate"
)

const webScenario = "testdata/web.yaml"

// open loads the scenario that these tests search.
func open(t *testing.T) (*run.LoadedScenario, scenario.Source) {
	t.Helper()
	s, source, err := read(webScenario)
	if err != nil {
		t.Fatal(err)
	}
	return s, source
}

func read(path string) (*run.LoadedScenario, scenario.Source, error) {
	simulator, err := sim.New()
	if err != nil {
		return nil, scenario.Source{}, err
	}
	sources, err := simulator.Sources(path)
	if err != nil {
		return nil, scenario.Source{}, err
	}
	loaded, err := simulator.Load(path)
	if err != nil {
		return nil, scenario.Source{}, err
	}
	return loaded[0], sources[0], nil
}

func player(t *testing.T, variant string) *Player { return playerFor(t, webScenario, variant, web) }

func playerFor(t *testing.T, path, variant string, subject run.RunnableController) *Player {
	t.Helper()
	s, _, err := read(path)
	if err != nil {
		t.Fatal(err)
	}
	p, err := NewPlayer(t, Setting{Scenario: s, Variant: variant, Seed: 1, Subjects: []run.RunnableController{subject}})
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// scenarioFile writes a scenario to a temporary file.
func scenarioFile(t *testing.T, text string) (path string) {
	t.Helper()
	path = filepath.Join(t.TempDir(), "story.yaml")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// searched runs a search in this process and returns its report.
func searched(t *testing.T, variant string, o Options) *finding.Report {
	t.Helper()
	p := player(t, variant)
	r, err := NewSearch(p, p.Runner(), o).Do(context.Background())
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// workerVariable makes this test program a worker.
const workerVariable = "VMREPLAY_EXPLORE_TEST_WORKER"

// TestServe is the entry point of the worker processes of other tests.
func TestServe(t *testing.T) {
	if os.Getenv(workerVariable) == "" {
		return
	}
	err := Serve(simulate.Programs(t), os.Stdin, os.Stdout, func(task *Assignment) (*run.LoadedScenario, *Tree, error) {
		s, _, err := read(task.Path)
		if os.Getenv(childVariable) != "" {
			return s, childTree(t), err
		}
		return s, nil, err
	}, web)
	if err != nil {
		t.Fatal(err)
	}
}

// workerProcess returns a factory of worker commands with extra environment variables.
func workerProcess(env ...string) func() (*exec.Cmd, error) {
	return func() (*exec.Cmd, error) {
		cmd := exec.Command(os.Args[0], "-test.run=^TestServe$")
		cmd.Env = append(append(os.Environ(), workerVariable+"=1"), env...)
		return cmd, nil
	}
}

// NewPlayer opens a Player whose runs are simulated in this process.
func NewPlayer(t *testing.T, s Setting) (*Player, error) {
	return Open(nil, s, simulate.Programs(t))
}
