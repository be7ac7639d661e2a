package packs_test

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	stdruntime "runtime"
	"runtime/debug"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/packs"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
	"github.com/vmreplay/vmreplay/sim/internal/packs/ovn/migration"
	"github.com/vmreplay/vmreplay/sim/internal/packs/ovn/northbound"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/event"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// TestMain makes garbage collection as rare as it is when the command runs a pack. For benchmarks
// it also uses one thread, as the command does for one run at a time. Tests keep the default number
// of threads so that races show. GOGC and GOMAXPROCS in the environment take precedence.
func TestMain(m *testing.M) {
	flag.Parse()
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(800)
	}
	if os.Getenv("GOMAXPROCS") == "" && flag.Lookup("test.bench").Value.String() != "" {
		stdruntime.GOMAXPROCS(1)
	}
	m.Run()
}

// loadScenario loads one of the built-in scenarios.
func loadScenario(tb testing.TB, name string) *run.LoadedScenario {
	tb.Helper()
	return loadScenarios(tb, name)[0]
}

// loadScenarios loads a built-in scenario file, or a directory of them.
func loadScenarios(tb testing.TB, path string) []*run.LoadedScenario {
	tb.Helper()
	all, err := packs.Simulator().Load("../../../scenarios/" + path)
	if err != nil {
		tb.Fatal(err)
	}
	return all
}

// runScenario runs a scenario in the benchmark's loop and reports the cost per simulation step.
func runScenario(b *testing.B, s *run.LoadedScenario, variant string) {
	b.Helper()
	b.ReportAllocs()
	steps := 0
	inTest(b, func(t *testing.T) {
		for b.Loop() {
			steps += len(sim.Run(t, s, variant, sim.Options{Seed: 1}).Trace.Steps)
		}
	})
	b.ReportMetric(float64(b.Elapsed().Microseconds())/float64(steps), "µs/step")
	b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "runs/s")
}

// inTest gives a benchmark the *testing.T that a synctest bubble needs.
func inTest(b *testing.B, f func(*testing.T)) {
	b.Helper()
	if !testing.RunTests(func(string, string) (bool, error) { return true, nil }, []testing.InternalTest{{Name: "bubble", F: f}}) {
		b.Fatal("the runs failed")
	}
}

// BenchmarkOneMinute measures one minute of virtual time. In "one attempt" the controller has all
// it needs immediately. In "retries" the target pod appears late and the key is retried until then,
// which takes about thirty requests. "gate" and "floor" run the same controller with the same
// requests, but "floor" has no request scheduling, trace or checks.
func BenchmarkOneMinute(b *testing.B) {
	for _, bench := range []struct{ name, scenario string }{
		{"one attempt", "ovn/already-scheduled.yaml"},
		{"retries", "ovn/target-pod-not-created.yaml"},
	} {
		s := loadScenario(b, bench.scenario)
		b.Run(bench.name+"/gate", func(b *testing.B) { runScenario(b, s, "both") })
		b.Run(bench.name+"/floor", func(b *testing.B) {
			b.ReportAllocs()
			inTest(b, func(t *testing.T) {
				for b.Loop() {
					synctest.Test(t, func(t *testing.T) { floor(t, s) })
				}
			})
			b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "runs/s")
		})
	}
}

// BenchmarkDeadLock measures a migration that deadlocks until KubeVirt's timeout: 900 virtual
// seconds with all fake components.
func BenchmarkDeadLock(b *testing.B) {
	runScenario(b, loadScenario(b, "ovn/dead-lock-until-the-time-out.yaml"), "none")
}

// BenchmarkLiveMigration measures a complete live migration with all fake components.
func BenchmarkLiveMigration(b *testing.B) {
	runScenario(b, loadScenario(b, "ovn/live-migration.yaml"), "none")
}

// BenchmarkVM measures the Deckhouse model, with controller-runtime's cache and queue and all fake
// components. The cases are a VM whose placement is corrected, a VM that starts normally, the same
// limited to one minute, and the same left idle for a day.
func BenchmarkVM(b *testing.B) {
	corrected := loadScenario(b, "deckhouse/node-selector-edited-after.yaml")
	b.Run("corrected", func(b *testing.B) { runScenario(b, corrected, "level") })
	normal := loadScenario(b, "deckhouse/scheduled-normally.yaml")
	b.Run("normal", func(b *testing.B) { runScenario(b, normal, "level") })
	minute := *normal
	minute.Until = time.Minute
	b.Run("normal for a minute", func(b *testing.B) { runScenario(b, &minute, "level") })
	day := *normal
	day.Until = 24 * time.Hour
	b.Run("settled for a day", func(b *testing.B) { runScenario(b, &day, "level") })
}

// BenchmarkPack runs every scenario of a pack under every variant of its controller.
func BenchmarkPack(b *testing.B) {
	for _, pack := range []string{"ovn", "deckhouse"} {
		b.Run(pack, func(b *testing.B) {
			scenarios, runs := loadScenarios(b, pack), 0
			inTest(b, func(t *testing.T) {
				for b.Loop() {
					for _, s := range scenarios {
						for _, variant := range s.Variants() {
							sim.Run(t, s, variant, sim.Options{Seed: 1})
							runs++
						}
					}
				}
			})
			b.ReportMetric(float64(runs)/b.Elapsed().Seconds(), "runs/s")
		})
	}
}

// BenchmarkHotLoop measures a controller that requests different objects endlessly, until the run
// exhausts its step budget.
func BenchmarkHotLoop(b *testing.B) {
	s := loadScenario(b, "ovn/already-scheduled.yaml")
	spinning := sim.Subject{Type: "kube-ovn", Run: func(ctx context.Context, env *agent.Env, _ string) error {
		for i := 0; ctx.Err() == nil; i++ {
			sendGet(ctx, env, fmt.Sprintf("/api/v1/namespaces/default/pods/p%d", i%1000))
		}
		return nil
	}}
	b.ReportAllocs()
	inTest(b, func(t *testing.T) {
		for b.Loop() {
			r := sim.Run(t, s, "none", sim.Options{Subjects: []sim.Subject{spinning}})
			if stopped := r.Failed(); !slices.Contains(stopped, check.HotLoop) {
				b.Fatalf("failed checks are %v, want %s among them", stopped, check.HotLoop)
			}
		}
	})
}

// floor runs the scenario on a bare in-memory transport, without request scheduling, trace or
// checks, as a lower bound for its cost.
func floor(t *testing.T, s *run.LoadedScenario) {
	api := apiserver.New(apiserver.Options{Resources: append(append(apiserver.Builtin(), facts.Kinds()...), northbound.Resource())})
	for _, o := range s.Given.Objects {
		if _, err := api.Load(runtime.DeepCopyJSON(o.Content)); err != nil {
			t.Error(err)
		}
	}
	ctx, cancel := context.WithCancel(t.Context())
	c, err := migration.New(&rest.Config{Host: "http://floor.invalid", Transport: api.Transport(), QPS: -1}, bareOVN{}, migration.Options{Variant: migration.Both})
	if err != nil {
		t.Error(err)
	}
	go func() {
		if err := c.Run(ctx); err != nil {
			t.Error(err)
		}
	}()
	start := time.Now()
	for i := range s.Timeline {
		ev := &s.Timeline[i]
		if ev.At != nil {
			time.Sleep(*ev.At - time.Since(start))
		} else {
			time.Sleep(ev.After) // After is relative to the previous timeline event
		}
		api.Locked(func() { act(t, api, ev) })
	}
	time.Sleep(s.Until - time.Since(start))
	cancel()
	time.Sleep(11 * time.Second)
}

// act performs a timeline event of the two benchmark scenarios.
func act(t *testing.T, api *apiserver.Server, ev *scenario.Event) {
	var err error
	switch do := ev.Do.(type) {
	case *event.Apply:
		_, err = api.Load(runtime.DeepCopyJSON(do.Object.Content))
	case *event.Patch:
		var data []byte
		if data, err = json.Marshal(do.Merge); err == nil {
			_, err = api.Patch(engine.ParseKey(do.Kind, do.Name), types.MergePatchType, data, do.Subresource)
		}
	default:
		t.Fatalf("the benchmark does not support timeline events of type %T", do)
	}
	if err != nil {
		t.Error(err)
	}
}

// bareOVN is a stub database that has only the scenario's one port.
type bareOVN struct{}

func (bareOVN) ListLogicalSwitchPorts(context.Context, map[string]string) ([]migration.LogicalSwitchPort, error) {
	return []migration.LogicalSwitchPort{{Name: "vm.default", ExternalIDs: map[string]string{"pod": "default/vm"}}}, nil
}

func (bareOVN) SetMigrateOptions(context.Context, string, string, string) error { return nil }
func (bareOVN) ResetMigrateOptions(context.Context, string, string) error       { return nil }
func (bareOVN) CleanMigrateOptions(context.Context, string) error               { return nil }
func (bareOVN) DeleteLogicalSwitchPort(context.Context, string) error           { return nil }
