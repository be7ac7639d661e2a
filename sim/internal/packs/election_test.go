package packs_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/packs"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// runElection runs two replicas, each of which creates an object every second while it is the
// leader.
func runElection(t *testing.T, schedule ...engine.Fault) *sim.Result {
	t.Helper()
	scenario := replicated(t, "default/ctl")
	work := func(ctx context.Context, env *agent.Env, _ string) error {
		client, err := kubernetes.NewForConfig(sim.RESTConfig(env))
		if err != nil {
			return err
		}
		for i := 0; ctx.Err() == nil; i++ {
			o := metav1.ObjectMeta{GenerateName: "beat-"}
			// The request ignores cancellation and errors; only the end of the process stops it.
			_, _ = client.CoreV1().ConfigMaps("default").Create(context.Background(), &corev1.ConfigMap{ObjectMeta: o}, metav1.CreateOptions{})
			select {
			case <-time.After(time.Second):
			case <-ctx.Done():
			}
		}
		return nil
	}
	o := sim.Options{Seed: 1, Schedule: schedule, Subjects: []sim.Subject{{Type: "kube-ovn", Variants: []string{"none"}, Run: work}}}
	r := run.Confirm(sim.Run(t, scenario, "none", o), sim.Run(t, scenario, "none", o))
	if r.Status != run.Judged {
		t.Fatal(summary(r))
	}
	return r
}

// replicated returns a scenario with two replicas that elect a leader.
func replicated(t *testing.T, lease string) *run.LoadedScenario {
	t.Helper()
	sc := parseScenario(t, "until: 120s\n")
	sc.Expect = []check.Check{{Name: "one-leads", Demand: &check.LeaderOnly{Lease: lease}}}
	sc.Controllers = []scenario.Controller{
		{Name: "ctl", Type: "kube-ovn", Lease: lease}, {Name: "ctl-2", Type: "kube-ovn", Lease: lease},
	}
	scenario, err := packs.Simulator().Compile(sc)
	if err != nil {
		t.Fatal(err)
	}
	return scenario
}

// beats returns each writing process with its number of consecutive writes, such as "ctl 60".
func beats(r *sim.Result) []string {
	var out []string
	n, last := 0, ""
	flush := func() {
		if n > 0 {
			out = append(out, fmt.Sprintf("%s %d", last, n))
		}
	}
	for _, s := range r.Trace.Steps {
		if s.Point.Kind != "ConfigMap" || len(s.Changes) == 0 {
			continue
		}
		if s.Point.Process != last {
			flush()
			n, last = 0, s.Point.Process
		}
		n++
	}
	flush()
	return out
}

func TestOneLeads(t *testing.T) {
	r := runElection(t)
	if b := beats(r); len(b) != 1 || !strings.HasPrefix(b[0], "ctl ") || r.Red() {
		t.Errorf("wrote: %q; %s", b, summary(r))
	}
}

// TestStolenLease gives the lease to the other replica. Both write until the old leader's renewal
// deadline passes; it then exits and restarts as a follower.
func TestStolenLease(t *testing.T) {
	const tenth = "ctl: create ConfigMap default #10"
	r := runElection(t, engine.Fault{Point: tenth, Effect: fault.Steal(true)})
	stolen := at(t, r, "user: steal Lease of ctl #1")
	if stolen != at(t, r, tenth) || len(r.Unapplied) > 0 {
		t.Errorf("stolen at %v; not applied: %q", stolen, r.Unapplied)
	}
	wantLines(t, checkResult(t, r, "one-leads").Message, tenth+" at ", "changes ConfigMap default/beat-", "but ctl-2 holds the lease default/ctl")
	restarted := at(t, r, "ctl: start #2")
	if after := restarted - stolen; after < 8*time.Second || after > 14*time.Second {
		t.Errorf("the old leader starts again %v after the theft, want 10 s to renew and 1 s to start", after)
	}
	both := 0
	for _, s := range r.Trace.Steps {
		if s.Point.Kind != "ConfigMap" || s.Point.Process != "ctl" || s.At < stolen {
			continue
		}
		both++
		if s.At > restarted {
			t.Fatalf("the old leader writes at %v, after it was started again at %v", s.At, restarted)
		}
	}
	if b := beats(r); both < 5 || !strings.HasPrefix(b[len(b)-1], "ctl-2 ") {
		t.Errorf("the old leader wrote %d times after the theft; wrote: %q", both, b)
	}
	if failed := r.Failed(); len(failed) != 1 {
		t.Errorf("red by %q", failed)
	}
}

// TestLeaderCutOff checks that a partitioned leader gives up before its lease expires, as client-go
// intends. The two replicas never write at the same time, except for requests that were already
// queued.
func TestLeaderCutOff(t *testing.T) {
	r := runElection(t, engine.Fault{Point: "ctl: create ConfigMap default #10", Effect: fault.Pause(40 * time.Second)})
	b := beats(r)
	if len(b) != 2 || !strings.HasPrefix(b[0], "ctl ") || !strings.HasPrefix(b[1], "ctl-2 ") || r.Red() {
		t.Errorf("wrote: %q; %s", b, summary(r))
	}
}

// TestNothingToSteal checks that a lease can be stolen only from its holder.
func TestNothingToSteal(t *testing.T) {
	r := runElection(t, engine.Fault{Point: "ctl-2: get Lease default/ctl #2", Effect: fault.Steal(true)})
	wantLines(t, checkResult(t, r, check.ScheduleApplies).Message, "ctl-2: get Lease default/ctl #2")
	wantLines(t, strings.Join(linesOf(r, "user: steal"), "\n"), "ctl-2 does not lead: ctl holds Lease default/ctl")
}

// TestElectionInATree checks that a controller from a source tree may name its Lease.
func TestElectionInATree(t *testing.T) {
	sc := parseScenario(t, "until: 10s\n")
	sc.Controllers = []scenario.Controller{{Name: "c", Type: run.TypeTree, Lease: "default/c", Pos: scenario.Pos{File: "x.yaml", Line: 3, Column: 5}}}
	if _, err := packs.Simulator().Compile(sc); err != nil {
		t.Errorf("error %v", err)
	}
}
