package packs_test

import (
	"bytes"
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/timeline"
	"github.com/vmreplay/vmreplay/sim/internal/packs"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// TestRunRepeats checks that a run is a pure function of scenario, variant and seed. Everything
// observable is identical byte for byte, except for the clock's year.
func TestRunRepeats(t *testing.T) {
	for _, name := range []string{"ovn/target-node-unknown.yaml", "ovn/live-migration.yaml"} {
		s := loadScenario(t, name)
		for _, variant := range s.Variants() {
			t.Run(name+" "+variant, func(t *testing.T) {
				first := sim.Run(t, s, variant, sim.Options{Seed: 7})
				for range 2 {
					again := sim.Run(t, s, variant, sim.Options{Seed: 7})
					if first.Trace.Hash != again.Trace.Hash {
						t.Fatal(run.Difference(first.Trace, again.Trace))
					}
					if diff := cmp.Diff(text(t, first), text(t, again)); diff != "" {
						t.Fatalf("the timelines differ (-first +second):\n%s", diff)
					}
					if diff := cmp.Diff(first.Checks, again.Checks); diff != "" {
						t.Fatalf("the verdicts differ (-first +second):\n%s", diff)
					}
				}
			})
		}
	}
}

// TestRunsSideBySideRepeat covers an informer that relists. client-go takes the delay from a random
// source shared by all runs in the process, so no other run may use that source at the same time.
func TestRunsSideBySideRepeat(t *testing.T) {
	s := loadScenario(t, "ovn/port-lost-after-new-list.yaml")
	first := sim.Run(t, s, "none", sim.Options{Seed: 7})
	for i := range 8 {
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			t.Parallel()
			for range 5 {
				if again := sim.Run(t, s, "none", sim.Options{Seed: 7}); first.Trace.Hash != again.Trace.Hash {
					t.Fatal(run.Difference(first.Trace, again.Trace))
				}
			}
		})
	}
}

// text renders the timeline without the contents of writes, which may contain timestamps.
func text(t *testing.T, r *sim.Result) string {
	t.Helper()
	var b bytes.Buffer
	if err := timeline.Print(&b, r.Trace, timeline.Options{Notes: true}); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

// TestDroppedKeyIsExplained checks that the message for a dropped key names the key, the attempt,
// what the handler saw, and the later pod event that enqueued nothing.
func TestDroppedKeyIsExplained(t *testing.T) {
	r := sim.Run(t, loadScenario(t, "ovn/target-pod-not-created.yaml"), "none", sim.Options{})
	c := checkResult(t, r, "set-up")
	if c.OK {
		t.Fatal("the check holds, want it to fail")
	}
	wantLines(t, c.Message,
		"default/migration was dropped: attempt 2, from 1.002s to 1.004s",
		"no pod with label kubevirt.io/migrationJobUID=migration-1 in the cache",
		"later deliver Pod default/virt-launcher-vm-target ADDED at 11.002s enqueued nothing",
	)
}

// The binding of a pod is work for the key that missed it. A status update that a predicate filters is not.
func TestOnlyAMissedChangeOfASpecDropsAKey(t *testing.T) {
	for name, want := range map[string]string{
		"ovn/target-pod-bound-late.yaml":            "default/migration was dropped",
		"deckhouse/node-selector-edited-after.yaml": "default/vm is idle",
	} {
		wantLines(t, summary(sim.Run(t, loadScenario(t, name), "none", sim.Options{})), want)
	}
}

// TestBackOffIsExact checks the delays between the end of one attempt and the start of the next: 5,
// 10, 20 ms and so on up to 40.96 s. The successful attempt starts 81.9 s after the first one and
// 21.9 s after the pod is bound.
func TestBackOffIsExact(t *testing.T) {
	r := sim.Run(t, loadScenario(t, "ovn/target-node-unknown.yaml"), "both", sim.Options{})
	var starts, ends []time.Duration
	for _, n := range r.Trace.Notes {
		if n.Source != "AddOrUpdateVMIMigration" || n.At < time.Second {
			continue
		}
		switch n.Op {
		case protocol.QueueGet:
			starts = append(starts, n.At)
		case protocol.QueueDone:
			ends = append(ends, n.At)
		}
	}
	if len(starts) != 15 || len(ends) != 15 {
		t.Fatalf("found %d attempts and %d ends, want 15 of both", len(starts), len(ends))
	}
	for i, delay := 1, 5*time.Millisecond; i < len(starts); i, delay = i+1, 2*delay {
		if got := starts[i] - ends[i-1]; got != delay {
			t.Errorf("delay before attempt %d is %v, want %v", i+1, got, delay)
		}
	}
	last, bind := starts[14], 61*time.Second
	if got := (last - starts[0]).Truncate(100 * time.Millisecond); got != 81900*time.Millisecond {
		t.Errorf("the attempt that sets up starts %v after the first, want 81.9s", got)
	}
	if got := (last - bind).Truncate(100 * time.Millisecond); got != 21900*time.Millisecond {
		t.Errorf("the attempt that sets up starts %v after the bind, want 21.9s", got)
	}
}

// TestRunsSideBySide checks that concurrent runs have the same hashes as they do alone.
func TestRunsSideBySide(t *testing.T) {
	s := loadScenario(t, "ovn/target-pod-not-created.yaml")
	want := map[string]uint64{}
	for _, variant := range s.Variants() {
		want[variant] = sim.Run(t, s, variant, sim.Options{}).Trace.Hash
	}
	type outcome struct {
		variant string
		hash    uint64
	}
	done := make(chan outcome)
	for range 8 {
		for _, variant := range s.Variants() {
			go func() { done <- outcome{variant, sim.Run(t, s, variant, sim.Options{}).Trace.Hash} }()
		}
	}
	for range 8 * len(want) {
		if o := <-done; o.hash != want[o.variant] {
			t.Errorf("variant %s: hash %016x beside other runs, %016x alone", o.variant, o.hash, want[o.variant])
		}
	}
}

func TestSurprise(t *testing.T) {
	s := loadScenario(t, "ovn/target-pod-not-created.yaml")
	tests := []struct{ name, variant, want string }{
		{"fails as expected", "none", ""},
		{"passes as expected", "both", ""},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			if got := sim.Run(t, s, test.variant, sim.Options{}).Surprise(); got != test.want {
				t.Errorf("got %q, want %q", got, test.want)
			}
		})
	}
	t.Run("fails an unexpected check", func(t *testing.T) {
		r := sim.Run(t, s, "none", sim.Options{})
		for i := range r.Checks {
			if r.Checks[i].Name == "set-up" {
				r.Checks[i].Name = "another"
			}
		}
		if want := "expected red by set-up, found red by another"; r.Surprise() != want {
			t.Errorf("got %q, want %q", r.Surprise(), want)
		}
	})
	t.Run("fails unexpectedly", func(t *testing.T) {
		r := sim.Run(t, compileScenario(t, "until: 10s\nexpect:\n  - name: impossible\n    always: 1 == 2\n"), "none", sim.Options{})
		if want := "expected green, found red by impossible"; r.Surprise() != want {
			t.Errorf("got %q, want %q", r.Surprise(), want)
		}
	})
}

// TestJudgeFindsNondeterminism checks that a failing run that differs when repeated is reported as
// nondeterministic.
func TestJudgeFindsNondeterminism(t *testing.T) {
	scenario := compileScenario(t, "until: 10s\nexpect:\n  - name: impossible\n    always: 1 == 2\n")
	runs := 0
	r := runProgram(t, scenario, func(ctx context.Context, env *agent.Env) error {
		runs++
		sendGet(ctx, env, fmt.Sprintf("/api/v1/namespaces/default/pods/p%d", runs))
		<-ctx.Done()
		return nil
	})
	if runs != 2 || r.Status != run.Nondeterministic {
		t.Fatalf("status is %q after %d runs, want %q after two", r.Status, runs, run.Nondeterministic)
	}
	wantLines(t, r.Detail, "two runs diverge at step 2:", "get Pod default/p1 #1", "get Pod default/p2 #1")
}

// TestJitterIsSeeded checks that the seed determines the values that libraries take from math/rand.
func TestJitterIsSeeded(t *testing.T) {
	scenario := compileScenario(t, "until: 10s\nexpect:\n  - name: holds\n    never: 1 == 2\n")
	hash := func(seed uint64) uint64 {
		subject := sim.Subject{Type: "kube-ovn", Run: func(ctx context.Context, env *agent.Env, _ string) error {
			time.Sleep(wait.Jitter(time.Second, 1))
			sendGet(ctx, env, "/api/v1/namespaces/default/pods/x")
			<-ctx.Done()
			return nil
		}}
		return sim.Run(t, scenario, "none", sim.Options{Seed: seed, Subjects: []sim.Subject{subject}}).Trace.Hash
	}
	if a, b := hash(1), hash(1); a != b {
		t.Errorf("the same seed gives the hashes %016x and %016x", a, b)
	}
	if a, b := hash(1), hash(2); a == b {
		t.Errorf("two seeds give the same hash %016x", a)
	}
}

// TestCompileRefusesObjects checks that objects the API server would reject are reported as errors
// in the scenario file.
func TestCompileRefusesObjects(t *testing.T) {
	tests := []struct{ name, body, says string }{
		{"given", "given: {objects: [{apiVersion: v1, kind: Pod, metadata: {name: x, namespace: default}, spec: {nodeName: [1]}}]}\n", "test.yaml:8:19: the API server refuses this object:"},
		{"applied", "timeline: [{at: 1s, apply: {apiVersion: v1, kind: Pod, metadata: {name: x, namespace: default, labels: {a: 1}}}}]\n", "test.yaml:8:28: the API server refuses this object:"},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			_, err := packs.Simulator().Compile(parseScenario(t, test.body+"until: 10s\n"))
			if err == nil || !strings.HasPrefix(err.Error(), test.says) {
				t.Errorf("got %v, want %q", err, test.says)
			}
		})
	}
}

// TestLongRunIsNotHung checks that a virtual month of an idle cluster completes and is not reported
// as hung.
func TestLongRunIsNotHung(t *testing.T) {
	r := runProgram(t, compileScenario(t, "until: 720h\n"), func(ctx context.Context, _ *agent.Env) error { <-ctx.Done(); return nil })
	if r.Status != run.Judged || r.Red() {
		t.Error(summary(r))
	}
}
