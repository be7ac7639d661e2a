package packs_test

import (
	"context"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// reportAges returns a program that records in the trace the age of a node, and of a timestamp that
// it writes itself, according to its own clock. It uses the given content type.
func reportAges(contentType string) agent.Program {
	return func(ctx context.Context, env *agent.Env) error {
		config := sim.RESTConfig(env)
		config.ContentType = contentType
		client, err := kubernetes.NewForConfig(config)
		if err != nil {
			return err
		}
		node, err := client.CoreV1().Nodes().Get(ctx, "node-a", metav1.GetOptions{})
		if err != nil {
			return err
		}
		env.Note("age", "of node-a", "", time.Since(node.CreationTimestamp.Time).Round(time.Second).String())
		_, err = client.CoordinationV1().Leases("default").Create(ctx, &coordinationv1.Lease{
			ObjectMeta: metav1.ObjectMeta{Name: "seen"},
			Spec:       coordinationv1.LeaseSpec{RenewTime: new(metav1.NowMicro())},
		}, metav1.CreateOptions{})
		if err != nil {
			return err
		}
		lease, err := client.CoordinationV1().Leases("default").Get(ctx, "seen", metav1.GetOptions{})
		if err != nil {
			return err
		}
		env.Note("age", "of its own write", "", time.Since(lease.Spec.RenewTime.Time).Round(time.Second).String())
		<-ctx.Done()
		return nil
	}
}

// TestClockOffset checks that a skewed clock affects comparisons with the cluster's timestamps and
// the timestamps that the process writes. It must not affect the process's timers or comparisons
// between its own timestamps.
func TestClockOffset(t *testing.T) {
	s := compileScenario(t, "given: {fixtures: [ovn/two-nodes]}\nuntil: 60s\nexpect:\n  - {name: time-passes, never: 1 == 2}\n")
	const start = "kube-ovn-controller: start #1"
	for _, contentType := range []string{"application/json", "application/vnd.kubernetes.protobuf"} {
		for _, test := range []struct {
			clock time.Duration
			age   string
		}{{0, "0s"}, {time.Minute, "1m0s"}, {-time.Minute, "-1m0s"}} {
			t.Run(contentType+" "+test.clock.String(), func(t *testing.T) {
				subject := sim.Subject{Type: "kube-ovn", Variants: []string{"none"}, Run: func(ctx context.Context, env *agent.Env, _ string) error {
					return reportAges(contentType)(ctx, env)
				}}
				o := sim.Options{Subjects: []sim.Subject{subject}}
				if test.clock != 0 {
					o.Schedule = []engine.Fault{{Point: start, Effect: fault.Clock(test.clock)}}
				}
				r := run.Confirm(sim.Run(t, s, "none", o), sim.Run(t, s, "none", o))
				if r.Status != run.Judged || len(r.Unapplied) > 0 {
					t.Fatal(summary(r), r.Unapplied)
				}
				ages := map[string]string{}
				for _, n := range r.Trace.Notes {
					if n.Source == "age" {
						ages[n.Op] = n.Text
					}
				}
				if ages["of node-a"] != test.age || ages["of its own write"] != "0s" {
					t.Errorf("ages %v, want %s and 0s", ages, test.age)
				}
				if off := renewTime(t, r).Sub(started(t, r)); off.Round(time.Second) != test.clock {
					t.Errorf("the lease was written %v after the start, want %v", off, test.clock)
				}
			})
		}
	}
}

// firstOfKind returns the first object of a kind that was written in the run, or else the first in
// the initial state.
func firstOfKind(t *testing.T, r *sim.Result, kind string) map[string]any {
	t.Helper()
	for _, s := range r.Trace.Steps {
		for _, c := range s.Changes {
			if c.Ref.Kind == kind {
				return c.After.Content()
			}
		}
	}
	for _, c := range r.Trace.Given {
		if c.Ref.Kind == kind {
			return c.After.Content()
		}
	}
	t.Fatalf("no %s was written", kind)
	return nil
}

func renewTime(t *testing.T, r *sim.Result) time.Time {
	t.Helper()
	return instantOf(t, firstOfKind(t, r, "Lease")["spec"].(map[string]any)["renewTime"])
}

// started returns the start of a run by the API server's clock, which is when the nodes were
// created.
func started(t *testing.T, r *sim.Result) time.Time {
	t.Helper()
	return instantOf(t, firstOfKind(t, r, "Node")["metadata"].(map[string]any)["creationTimestamp"])
}

func instantOf(t *testing.T, text any) time.Time {
	t.Helper()
	at, err := time.Parse(time.RFC3339Nano, text.(string))
	if err != nil {
		t.Fatal(err)
	}
	return at
}

// TestClockOffsetWithoutEffect checks that a clock skew that affects no timestamp is reported as
// not applied.
func TestClockOffsetWithoutEffect(t *testing.T) {
	s := compileScenario(t, "until: 60s\nexpect:\n  - {name: time-passes, never: 1 == 2}\nschedule:\n  - {point: 'kube-ovn-controller: start #1', clock: 30s}\n")
	r := runProgram(t, s, func(ctx context.Context, _ *agent.Env) error { <-ctx.Done(); return nil })
	wantLines(t, checkResult(t, r, check.ScheduleApplies).Message, "these faults of the schedule had no effect:", "start #1")
}
