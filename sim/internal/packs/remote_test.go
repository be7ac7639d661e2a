package packs_test

import (
	"context"
	"os"
	"os/exec"
	"slices"
	"syscall"
	"testing"
	"time"

	gocmp "github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/agent/bubble"
	"github.com/vmreplay/vmreplay/sim/internal/agent/coordinator"
	"github.com/vmreplay/vmreplay/sim/internal/packs"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// envVariant is the environment variable that selects the child process's variant, in place of a
// patched source tree.
const envVariant = "TEST_VARIANT"

// TestServeVMIM is the entry point of the child process that the tests below start from this test
// binary. It does nothing when run on its own.
func TestServeVMIM(t *testing.T) {
	if os.Getenv(envVariant) == "" {
		return
	}
	subjects := packs.Simulator().Subjects()
	i := slices.IndexFunc(subjects, func(s sim.Subject) bool { return s.Type == "kube-ovn" })
	bubble.Serve(t, map[string]agent.Program{
		"kube-ovn-controller": func(ctx context.Context, env *agent.Env) error {
			return subjects[i].Run(ctx, env, os.Getenv(envVariant))
		},
	})
}

// remote returns a Remote that starts this test binary as its child process.
func remote(tb testing.TB, variant string) *coordinator.Remote {
	r := &coordinator.Remote{Command: func() *exec.Cmd {
		c := exec.Command(os.Args[0], "-test.run=^TestServeVMIM$")
		c.Env = append(os.Environ(), envVariant+"="+variant)
		return c
	}}
	tb.Cleanup(r.Close)
	return r
}

// TestChildRunsTheSame checks that the same controller, scenario and seed give the same hash, log
// lines, queue operations and verdicts in this process and in a child process.
func TestChildRunsTheSame(t *testing.T) {
	for _, name := range []string{"ovn/target-pod-not-created.yaml", "ovn/restart-in-scheduling.yaml"} {
		s := loadScenario(t, name)
		for _, variant := range []string{"none", "both", "wake"} {
			t.Run(name+" "+variant, func(t *testing.T) {
				in := sim.Run(t, s, variant, sim.Options{Seed: 7})
				r := remote(t, variant)
				for range 2 { // the second run reuses the child
					out := sim.Run(t, s, variant, sim.Options{Seed: 7, Runner: r.Run})
					if out.Status != run.Judged {
						t.Fatalf("status is %q: %s", out.Status, out.Detail)
					}
					if in.Trace.Hash != out.Trace.Hash {
						t.Fatal(run.Difference(in.Trace, out.Trace))
					}
					if diff := gocmp.Diff(text(t, in), text(t, out)); diff != "" {
						t.Fatalf("the timelines differ (-in process +child):\n%s", diff)
					}
					if diff := gocmp.Diff(in.Checks, out.Checks); diff != "" {
						t.Fatalf("the verdicts differ (-in process +child):\n%s", diff)
					}
				}
			})
		}
	}
}

// BenchmarkOneMinuteSideBySide runs one virtual minute alternately in this process and in a child,
// so that other load on the machine slows both equally. A run in a child uses one core in total,
// because one side of the pipe waits while the other works.
//
//   - times/in-process is the overhead of the pipe.
//   - child-runs/s uses wall time, and is accurate only on an idle machine.
//   - child-runs/s/core uses the CPU time of both sides, including the child's startup. The target
//     is 300.
func BenchmarkOneMinuteSideBySide(b *testing.B) {
	for _, bench := range []struct{ name, scenario string }{
		{"one attempt", "ovn/already-scheduled.yaml"},
		{"retries", "ovn/target-pod-not-created.yaml"},
	} {
		b.Run(bench.name, func(b *testing.B) {
			s, r := loadScenario(b, bench.scenario), remote(b, "both")
			before := processorTime(b, syscall.RUSAGE_CHILDREN)
			if _, err := r.Programs(); err != nil { // start the child before the timing begins
				b.Fatal(err)
			}
			var in, out, parent time.Duration
			steps := 0
			inTest(b, func(t *testing.T) {
				for b.Loop() {
					begin := time.Now()
					here := sim.Run(t, s, "both", sim.Options{Seed: 1})
					middle, used := time.Now(), processorTime(b, syscall.RUSAGE_SELF)
					there := sim.Run(t, s, "both", sim.Options{Seed: 1, Runner: r.Run})
					in, out = in+middle.Sub(begin), out+time.Since(middle)
					parent += processorTime(b, syscall.RUSAGE_SELF) - used
					if there.Status != run.Judged || here.Trace.Hash != there.Trace.Hash {
						b.Fatalf("status %q: %s, hashes %x and %x", there.Status, there.Detail, here.Trace.Hash, there.Trace.Hash)
					}
					steps += len(there.Trace.Steps)
				}
			})
			r.Close() // the OS reports CPU time only for children that have exited
			cpu := processorTime(b, syscall.RUSAGE_CHILDREN) - before
			b.ReportMetric(float64(cpu.Microseconds())/float64(b.N), "child-cpu-µs/run")
			b.ReportMetric(float64(parent.Microseconds())/float64(b.N), "parent-cpu-µs/run")
			b.ReportMetric(float64(b.N)/(cpu+parent).Seconds(), "child-runs/s/core")
			b.ReportMetric(float64(b.N)/in.Seconds(), "in-process-runs/s")
			b.ReportMetric(float64(b.N)/out.Seconds(), "child-runs/s")
			b.ReportMetric(float64(out)/float64(in), "times/in-process")
			b.ReportMetric(float64((out-in).Microseconds())/float64(steps), "pipe-µs/step")
		})
	}
}

// processorTime returns the CPU time used by this process or by all its exited children.
func processorTime(b *testing.B, who int) time.Duration {
	b.Helper()
	var u syscall.Rusage
	if err := syscall.Getrusage(who, &u); err != nil {
		b.Fatal(err)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}
