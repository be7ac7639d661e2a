package kubevirt_test

import (
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

// A scenario is one run of the whole cluster in which a migration is created at 1 s. The tests
// check the times of the events that follow.
type scenario struct {
	name     string
	settings map[string]string
	// The field "given" is merged into the migration's metadata. The function "before" runs before
	// the simulation starts.
	given  map[string]any
	before func(w *world)
	// noNetwork disables the scripted network controller.
	noNetwork bool
	// The function "do" runs when the migration first enters the phase named by the field "during".
	during string
	do     func(w *world)
	// until is the length of the run; the default is one minute.
	until time.Duration

	phases []string // expected phases, with their times
	check  func(t *testing.T, w *world)
}

// run runs the scenario and returns the phases that the migration went through.
func (s *scenario) run(t *testing.T) (*world, []string) {
	w := newWorld(t, s.settings)
	if !s.noNetwork {
		w.startKubeOVN()
	}
	if s.before != nil {
		s.before(w)
	}
	phases := w.Watch(facts.KindMigration, theMigration, "status", "phase")
	w.createMigration(time.Second, "migration", s.given)
	if s.during != "" {
		w.when(func() bool { return w.phase() == s.during }, func() { s.do(w) })
	}
	until := s.until
	if until == 0 {
		until = time.Minute
	}
	w.Engine.Advance(until)
	return w, *phases
}

// TestScenarios runs every scenario twice and checks that both runs are identical.
func TestScenarios(t *testing.T) {
	for _, s := range slices.Concat(happyScenarios, timeoutScenarios, cancelScenarios, interferenceScenarios) {
		t.Run(s.name, func(t *testing.T) {
			w, phases := s.run(t)
			again, _ := s.run(t)
			if a, b := w.Engine.Trace().Hash, again.Engine.Trace().Hash; a != b {
				t.Errorf("want the same trace twice, found the hashes %x and %x", a, b)
			}
			if diff := cmp.Diff(s.phases, phases); diff != "" {
				t.Errorf("phases (-want +found):\n%s", diff)
			}
			if s.check != nil {
				s.check(t, w)
			}
		})
	}
}

// createMigration creates a migration of the VM at the given time.
func (w *world) createMigration(at time.Duration, name string, given map[string]any) {
	w.At(at, "create "+name, func() {
		meta := map[string]any{"name": name, "namespace": "default"}
		for key, value := range given {
			meta[key] = value
		}
		_, err := w.API.Create(map[string]any{
			"apiVersion": "kubevirt.io/v1", "kind": facts.KindMigration,
			"metadata": meta, "spec": map[string]any{"vmiName": "vm"},
		})
		if err != nil {
			w.T.Fatal(err)
		}
	})
}

// when calls the function "do" once, immediately after the first write after which the predicate
// "is" returns true.
func (w *world) when(is func() bool, do func()) {
	done := false
	w.API.Observe(func(change) {
		if !done && is() {
			done = true
			do()
		}
	})
}

// want checks one field of an object. A nil value means that the field must be unset.
func (w *world) want(t *testing.T, kind, key string, want any, path ...string) {
	t.Helper()
	if diff := cmp.Diff(want, fakekit.Field(w.Object(kind, key), path...)); diff != "" {
		t.Errorf("%s %s, %v (-want +found):\n%s", kind, key, path, diff)
	}
}

// gone checks that an object does not exist.
func (w *world) gone(t *testing.T, kind, key string) {
	t.Helper()
	if w.Object(kind, key) != nil {
		t.Errorf("want no %s %s, found one", kind, key)
	}
}
