package packs_test

import (
	"context"
	"errors"
	"net/http"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/util/workqueue"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

var outside = make(chan struct{})

const idle = "until: 60s\nexpect:\n  - name: time-passes\n    never: 1 == 2\n"

// TestControllersThatMisbehave checks that a run ends with a result and a reason, whatever the
// controller does.
func TestControllersThatMisbehave(t *testing.T) {
	tests := []struct {
		name    string
		program agent.Program
		check   string // the check that fails; empty if the run has no verdict
		status  run.Status
		says    []string
	}{
		{
			name:    "panics",
			program: func(context.Context, *agent.Env) error { panic("boom") },
			check:   check.NoPanic, says: []string{"kube-ovn-controller panicked: boom", "misbehaviour_test.go"},
		},
		{
			name: "panics where client-go catches it",
			program: func(ctx context.Context, _ *agent.Env) error {
				go wait.UntilWithContext(ctx, func(context.Context) { panic("worker") }, time.Second)
				<-ctx.Done()
				return nil
			},
			check: check.NoPanic, says: []string{"kube-ovn-controller panicked: worker", "misbehaviour_test.go"},
		},
		{
			name:    "returns",
			program: func(context.Context, *agent.Env) error { return errors.New("no leader") },
			check:   check.NoExit, says: []string{"kube-ovn-controller ended by itself at 0s: no leader"},
		},
		{
			name: "leaves a goroutine",
			program: func(ctx context.Context, _ *agent.Env) error {
				go func() { select {} }()
				<-ctx.Done()
				return nil
			},
			check: check.NoLeak, says: []string{"process kube-ovn-controller left a goroutine", "misbehaviour_test.go"},
		},
		{
			name: "does not stop",
			program: func(context.Context, *agent.Env) error {
				select {}
			},
			check: check.NoLeak, says: []string{"process kube-ovn-controller did not return"},
		},
		{
			name: "requests one object forever",
			program: func(ctx context.Context, env *agent.Env) error {
				for ctx.Err() == nil {
					sendGet(ctx, env, "/api/v1/namespaces/default/pods/x")
				}
				return nil
			},
			check: check.HotLoop, says: []string{"kube-ovn-controller: get Pod default/x"},
		},
		{
			name: "requeues one key forever",
			program: func(ctx context.Context, env *agent.Env) error {
				queue := agent.Queue(env, "nodes", workqueue.NewTypedRateLimitingQueue(workqueue.DefaultTypedControllerRateLimiter[string]()))
				go func() { <-ctx.Done(); queue.ShutDown() }()
				for queue.Add("node-a"); ; {
					key, shutdown := queue.Get()
					if shutdown {
						return nil
					}
					queue.Add(key)
					queue.Done(key)
				}
			},
			check: check.HotLoop, says: []string{"kube-ovn-controller: takes node-a from its queue nodes again and again"},
		},
		{
			name: "logs forever",
			program: func(ctx context.Context, env *agent.Env) error {
				for ctx.Err() == nil {
					env.Note(protocol.SourceLog, "info", "", "still here")
				}
				return nil
			},
			check: check.HotLoop, says: []string{"kube-ovn-controller: within a second more than 100000 log lines and queue operations"},
		},
		{
			name: "blocks on a channel outside the simulation",
			program: func(context.Context, *agent.Env) error {
				<-outside
				return nil
			},
			status: run.Hung, says: []string{"a channel that was created outside the simulated run", "misbehaviour_test.go"},
		},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			r := runProgram(t, compileScenario(t, idle), test.program)
			if r.Status != test.status {
				t.Fatalf("status is %q, want %q: %s", r.Status, test.status, r.Detail)
			}
			text := r.Detail
			if test.check != "" {
				text = checkResult(t, r, test.check).Message
			}
			wantLines(t, text, test.says...)
		})
	}
	t.Run("later runs are unaffected", func(t *testing.T) {
		r := runProgram(t, compileScenario(t, idle), func(ctx context.Context, _ *agent.Env) error { <-ctx.Done(); return nil })
		if r.Red() || r.Status != run.Judged {
			t.Error(summary(r))
		}
	})
}

func sendGet(ctx context.Context, env *agent.Env, path string) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://cluster"+path, nil)
	if err != nil {
		panic(err)
	}
	if resp, err := env.Transport().RoundTrip(req); err == nil {
		resp.Body.Close()
	}
}

// TestVacuousScenarios checks that a scenario fails if something it plans never happens, because
// the run would prove nothing.
func TestVacuousScenarios(t *testing.T) {
	const holds = "until: 60s\nexpect:\n  - name: holds\n    never: 1 == 2\n"
	tests := []struct{ name, body, check, says string }{
		{
			"an event whose condition never comes true",
			"timeline:\n  - name: never\n    when: pod('default/x') != null\n    mark: true\n", check.TimelineHappens,
			"event never never happened\n  its when was never true; at the end of the run:\n    pod(\"default/x\")",
		},
		{
			"an event that fails",
			"timeline:\n  - at: 1s\n    delete: {kind: Pod, name: default/ghost}\n", check.TimelineHappens, `event delete at 1s: pods "ghost" not found`,
		},
		{
			"an eviction that KubeVirt denies",
			"given: {fixtures: [ovn/vm-on-node-a]}\ntimeline:\n" +
				"  - {at: 1s, patch: {kind: VirtualMachineInstance, name: default/vm, merge: {spec: {evictionStrategy: LiveMigrate}}}}\n" +
				"  - {at: 2s, evict: default/virt-launcher-vm-source}\n", check.TimelineHappens,
			"KubeVirt's pod-eviction-admitter denies it: the machine default/vm runs in Pod default/virt-launcher-vm-source",
		},
		{
			"a lag of an informer that has nothing to deliver",
			"informerDelays:\n  - {process: kube-ovn-controller, kind: Node, lag: 20ms}\n", check.InformersApply, "no watch event of kube-ovn-controller for Node",
		},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			r := sim.Run(t, compileScenario(t, test.body+holds), "none", sim.Options{})
			wantLines(t, checkResult(t, r, test.check).Message, test.says)
		})
	}
}
