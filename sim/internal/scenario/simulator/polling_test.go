package simulator_test

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/agent/coordinator"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// A poller is a controller that works on the ConfigMap default/a.
type poller struct {
	ctx context.Context //nolint:containedctx // the lifetime of the process
	*kubernetes.Clientset
}

// every calls turn after each interval, until the process stops.
func (p poller) every(interval time.Duration, turn func()) {
	for p.sleep(interval) {
		turn()
	}
}

func (p poller) sleep(d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-p.ctx.Done():
		return false
	}
}

func (p poller) read() { _, _ = p.CoreV1().ConfigMaps("default").Get(p.ctx, "a", metav1.GetOptions{}) }

func (p poller) write(value string) {
	patch := fmt.Appendf(nil, `{"metadata":{"annotations":{"value":%q}}}`, value)
	_, _ = p.CoreV1().ConfigMaps("default").Patch(p.ctx, "a", types.MergePatchType, patch, metav1.PatchOptions{})
}

const noWriteLoop = "expect: [{name: loops-end, noWriteLoop: 90s}]\n"

// runPoller runs a controller twice, in a scenario that ends with the given text.
func runPoller(t *testing.T, skip bool, scenario string, program func(poller)) *run.Result {
	t.Helper()
	operate := func(ctx context.Context, env *agent.Env, _ string) error {
		program(poller{ctx, kubernetes.NewForConfigOrDie(sim.RESTConfig(env))})
		<-ctx.Done()
		return nil
	}
	simulator, err := sim.New(sim.Pack{Name: "poller", Controllers: []run.RunnableController{{Type: "poller", Variants: []string{"none"}, Run: operate}}})
	if err != nil {
		t.Fatal(err)
	}
	dir := testfiles.New(t, map[string]string{"polls.yaml": fmt.Sprintf(`apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: polls}
given:
  settings: {controllers.skipPolls: %t}
  objects: [{apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: default}}]
controllers: [{name: poller, type: poller}]
%s`, skip, scenario)})
	scenarios, err := simulator.Load(filepath.Join(dir, "polls.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	o := sim.Options{Runner: (&coordinator.Ensemble{}).Run, Limits: engine.Limits{Steps: 2000}}
	first, second := sim.Run(t, scenarios[0], "none", o), sim.Run(t, scenarios[0], "none", o)
	if first.Status != run.Judged || first.Trace.Hash != second.Trace.Hash {
		t.Fatalf("want the same run twice, got the hashes %x and %x, and %q", first.Trace.Hash, second.Trace.Hash, first.Detail)
	}
	return first
}

// timesOf returns the times of the controller's requests with a verb.
func timesOf(r *run.Result, verb string) (all []time.Duration) {
	for _, s := range r.Trace.Steps {
		if s.Point.Process == "poller" && s.Point.Verb == verb {
			all = append(all, s.At)
		}
	}
	return all
}

func TestSkippedPollsCostHardlyMoreAtTenTimesTheRate(t *testing.T) {
	polls := func(skip bool, interval time.Duration) int {
		return len(timesOf(runPoller(t, skip, "until: 5m\n"+noWriteLoop, func(p poller) { p.every(interval, p.read) }), "get"))
	}
	all, slow, fast := polls(false, time.Second), polls(true, time.Second), polls(true, 100*time.Millisecond)
	if all != 299 || slow > all/8 || fast > 2*slow {
		t.Errorf("want 299 polls, an eighth of them if they are skipped, and at most twice that at ten times the rate; got %d, %d and %d", all, slow, fast)
	}
}

func TestLongTimerFiresBesideSkippedPolls(t *testing.T) {
	for until, latest := range map[string]time.Duration{"2h": time.Hour + time.Hour/8, "1h0m1s": time.Hour + time.Second} {
		r := runPoller(t, true, "until: "+until+"\n"+noWriteLoop, func(p poller) {
			go p.every(time.Second, p.read)
			if p.sleep(time.Hour) {
				p.write("expired")
			}
		})
		if at := timesOf(r, "patch"); len(at) != 1 || at[0] < time.Hour || at[0] > latest || len(r.Trace.Steps) > 150 {
			t.Errorf("in a run of %s, want one write between 1h and %v, and at most 150 steps; got %v and %d", until, latest, at, len(r.Trace.Steps))
		}
	}
}

func TestPollerNoticesAChangeAtOnce(t *testing.T) {
	r := runPoller(t, true, `timeline:
  - {at: 10m, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: b, namespace: default}}}
until: 15m
`+noWriteLoop, func(p poller) { p.every(time.Second, p.read) })
	if !slices.ContainsFunc(timesOf(r, "get"), func(at time.Duration) bool { return at > 10*time.Minute && at < 10*time.Minute+2*time.Second }) {
		t.Errorf("want a poll right after the change at 10m, got %v", timesOf(r, "get"))
	}
}

func TestPauseLetsNoRequestTimeOut(t *testing.T) {
	timeouts := 0
	runPoller(t, true, "until: 5m\n"+noWriteLoop, func(p poller) {
		p.every(time.Second, func() {
			turn := p
			ctx, cancel := context.WithTimeout(p.ctx, 200*time.Millisecond)
			defer cancel()
			turn.ctx = ctx
			turn.read()
			turn.sleep(100 * time.Millisecond)
			if turn.read(); ctx.Err() != nil && p.ctx.Err() == nil {
				timeouts++
			}
		})
	})
	if timeouts > 0 {
		t.Errorf("%d turns timed out", timeouts)
	}
}

func TestPausedLeaderRenewsItsLease(t *testing.T) {
	r := runPoller(t, true, "until: 2m\n"+noWriteLoop, func(p poller) {
		leases := p.CoordinationV1().Leases("default")
		lease := &coordinationv1.Lease{ObjectMeta: metav1.ObjectMeta{Name: "leader"}, Spec: coordinationv1.LeaseSpec{LeaseDurationSeconds: new(int32(15))}}
		lease, _ = leases.Create(p.ctx, lease, metav1.CreateOptions{})
		go p.every(time.Second, p.read)
		p.every(2*time.Second, func() {
			lease.Spec.RenewTime = new(metav1.NowMicro())
			lease, _ = leases.Update(p.ctx, lease, metav1.UpdateOptions{})
		})
	})
	renewals := timesOf(r, "update")
	for i := 1; i < len(renewals); i++ {
		if renewals[i]-renewals[i-1] > 8*time.Second {
			t.Errorf("want a renewal every 8s, got none between %v and %v", renewals[i-1], renewals[i])
		}
	}
	if len(renewals) < 15 || len(timesOf(r, "get")) > 60 {
		t.Errorf("want at least 15 renewals and at most 60 polls, got %d and %d", len(renewals), len(timesOf(r, "get")))
	}
}

func TestSkippingHidesNoWriteLoop(t *testing.T) {
	for _, test := range []struct {
		name     string
		interval time.Duration
		value    func() string
		fails    bool
	}{
		{"frequent timestamps", 5 * time.Second, func() string { return time.Now().Format(time.RFC3339) }, true},
		{"rare timestamps", 7 * time.Second, func() string { return time.Now().Format(time.RFC3339) }, false},
		{"frequent no-op writes", 900 * time.Millisecond, func() string { return "same" }, true},
		{"rare no-op writes", time.Second, func() string { return "same" }, false},
	} {
		t.Run(test.name, func(t *testing.T) {
			program := func(p poller) { p.every(test.interval, func() { p.write(test.value()) }) }
			r := runPoller(t, true, "until: 10m\n"+noWriteLoop, program)
			if turns := int(10 * time.Minute / test.interval); r.Red() != test.fails || len(r.Trace.Steps) > turns*2/3 {
				t.Errorf("want the failure to be %t in far fewer than %d steps, got %+v in %d", test.fails, turns, r.Checks, len(r.Trace.Steps))
			}
			if other := runPoller(t, true, "until: 10m\nexpect: [{name: growth-ends, noGrowth: 3m}]\n", program); other.Trace.Hash != r.Trace.Hash {
				t.Error("the run depends on which of the generated checks the scenario has")
			}
		})
	}
}

func TestWhatIsNoIdlePollIsNotSkipped(t *testing.T) {
	polls := func(p poller) { p.every(time.Second, p.read) }
	for name, test := range map[string]struct {
		expect  string
		program func(poller)
	}{
		"a backoff": {noWriteLoop, func(p poller) {
			for delay := 5 * time.Millisecond; p.sleep(delay); delay *= 2 {
				p.read()
			}
		}},
		"a counter": {noWriteLoop, func(p poller) {
			count := 0
			p.every(time.Second, func() { count++; p.write(fmt.Sprint(count)) })
		}},
		"a hot loop":                   {noWriteLoop, func(p poller) { p.every(10*time.Millisecond, p.read) }},
		"a check that counts requests": {"expect: [{name: few, rate: {verb: get, atMost: 50, per: 1m}}]\n", polls},
	} {
		t.Run(name, func(t *testing.T) {
			scenario := "until: 2m\n" + test.expect
			if with, without := runPoller(t, true, scenario, test.program), runPoller(t, false, scenario, test.program); with.Trace.Hash != without.Trace.Hash {
				t.Errorf("want the same run with and without the setting, got %d and %d steps", len(with.Trace.Steps), len(without.Trace.Steps))
			}
		})
	}
}
