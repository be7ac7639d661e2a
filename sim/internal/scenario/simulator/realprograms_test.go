package simulator_test

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// A real program that replaces a fake receives watch events later by that fake's latency.
func TestRealProgramHasTheLatencyOfItsFake(t *testing.T) {
	m, err := sim.New(sim.Pack{Name: "keeper", Controllers: []run.RunnableController{keeper}})
	if err == nil {
		m, err = m.WithReal("scheduler")
	}
	if err != nil {
		t.Fatal(err)
	}
	asScheduler := keeper
	asScheduler.Type = "scheduler"
	const slow = ", settings: {scheduler.latency: 300ms}}"
	for settings, want := range map[string]time.Duration{
		"}":  7 * time.Millisecond,
		slow: 302 * time.Millisecond,
		slow + "\ninformerDelays: [{process: kube-scheduler, kind: ConfigMap, lag: 100ms}]": 400 * time.Millisecond,
	} {
		text := strings.Replace(kept, "timeline:", "given: {fakes: [scheduler]"+settings+"\ntimeline:", 1)
		scenarios, err := m.Load(filepath.Join(testfiles.New(t, map[string]string{"kept.yaml": text}), "kept.yaml"))
		if err != nil {
			t.Fatal(err)
		}
		steps := sim.Run(t, scenarios[0], "none", sim.Options{Subjects: []run.RunnableController{keeper, asScheduler}}).Trace.Steps
		for process, want := range map[string]time.Duration{"keeper": 2 * time.Millisecond, "kube-scheduler": want} {
			i := slices.IndexFunc(steps, func(s engine.Step) bool {
				return s.Point.Process == process && s.Point.Verb == engine.VerbDeliver && s.Point.Kind == "ConfigMap"
			})
			if i < 0 || steps[i].At != time.Second+want {
				t.Errorf("settings %s: want %s to receive the first ConfigMap after %s, found it as step %d of %v", settings, process, want, i, steps[max(i, 0)].At)
			}
		}
	}
}

// The tree of a real neighbour has the latency of the fake too. Any other tree has none, as in earlier releases.
func TestRealNeighbourHasTheLatencyOfItsFake(t *testing.T) {
	plain, err := sim.New(sim.Pack{Name: "keeper", Controllers: []run.RunnableController{keeper}})
	if err != nil {
		t.Fatal(err)
	}
	asTree := keeper
	asTree.Type = run.TypeTree
	text := strings.Replace(kept, "controllers: [", "controllers: [{name: binder, tree: theirs, variant: all}, ", 1)
	for neighbour, want := range map[string]time.Duration{"theirs": 7 * time.Millisecond, "another": 2 * time.Millisecond} {
		m, err := plain.WithNeighbours([]run.NeighbourSetup{{Tree: neighbour, Plays: "scheduler"}}, nil)
		if err != nil {
			t.Fatal(err)
		}
		scenarios, err := m.Load(filepath.Join(testfiles.New(t, map[string]string{"kept.yaml": text}), "kept.yaml"))
		if err != nil {
			t.Fatal(err)
		}
		steps := sim.Run(t, scenarios[0], "none", sim.Options{Subjects: []run.RunnableController{keeper, asTree}}).Trace.Steps
		i := slices.IndexFunc(steps, func(s engine.Step) bool {
			return s.Point.Process == "binder" && s.Point.Verb == engine.VerbDeliver && s.Point.Kind == "ConfigMap"
		})
		if i < 0 || steps[i].At != time.Second+want {
			t.Errorf("with the neighbour %s: want the first ConfigMap after %s, found it as step %d of %v", neighbour, want, i, steps[max(i, 0)].At)
		}
	}
}
