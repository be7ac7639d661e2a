package simulator_test

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/dynamic/dynamicinformer"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

const waitingScenario = `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: waiting}
controllers: [{name: toy-controller, type: toy}]
until: 30s
`

var gadget = schema.GroupVersionResource{Group: "toys.example", Version: "v1", Resource: "gadgets"}

// runProgram runs a scenario with one controller, in a cluster without the Gadget CRD.
func runProgram(t *testing.T, o sim.Options, program func(ctx context.Context, env *agent.Env) error) *run.Result {
	t.Helper()
	scenarios, err := toySimulator(t).Load(filepath.Join(testfiles.New(t, map[string]string{"waiting.yaml": waitingScenario}), "waiting.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	o.Subjects = []run.RunnableController{{Type: "toy", Variants: []string{"none"}, Run: func(ctx context.Context, env *agent.Env, _ string) error {
		if err := program(ctx, env); err != nil {
			return err
		}
		<-ctx.Done()
		return nil
	}}}
	return sim.Judge(t, scenarios[0], "none", o)
}

// An informer for a missing kind waits forever. The controller then does nothing wrong, so the
// unserved check must fail the run.
func TestInformerForMissingKind(t *testing.T) {
	var found string
	o := sim.Options{Seed: 1, Definition: func(schema.GroupResource) string { return found }}
	informer := func(ctx context.Context, env *agent.Env) error {
		client, err := dynamic.NewForConfig(sim.RESTConfig(env))
		if err != nil {
			return err
		}
		factory := dynamicinformer.NewDynamicSharedInformerFactory(client, 0)
		factory.ForResource(gadget).Informer()
		factory.Start(ctx.Done())
		<-ctx.Done()
		factory.Shutdown()
		return nil
	}
	for _, tc := range []struct{ file, want string }{
		{"", "add under given\n  crds: [FILE] # with the CustomResourceDefinition gadgets.toys.example"},
		{filepath.Join(os.TempDir(), "operator", "gadgets.yaml"), "operator/gadgets.yaml]"},
	} {
		found = tc.file
		r := runProgram(t, o, informer)
		if text := messageOf(r, check.Unserved); !strings.Contains(text, tc.want) {
			t.Errorf("want a run that is red and says %q, got %s %v: %s", tc.want, r.Status, r.Failed(), text)
		}
	}
}

// Using discovery to test whether an API exists is not an error.
func TestDiscoveryOfMissingGroup(t *testing.T) {
	r := runProgram(t, sim.Options{Seed: 1}, func(_ context.Context, env *agent.Env) error {
		client, err := discovery.NewDiscoveryClientForConfig(sim.RESTConfig(env))
		if err != nil {
			return err
		}
		if _, err := client.ServerResourcesForGroupVersion(gadget.GroupVersion().String()); err == nil {
			t.Error("want no such group, got one")
		}
		return nil
	})
	if r.Red() {
		t.Errorf("want a green run, got %+v", r.Checks)
	}
}

// A process that repeatedly logs a missing kind, as controller-runtime does, is waiting for its
// CRD.
func TestWaitForAKind(t *testing.T) {
	for _, looks := range []int{1, 3} {
		r := runProgram(t, sim.Options{Seed: 1}, func(_ context.Context, env *agent.Env) error {
			for range looks {
				env.Note(protocol.SourceLog, "error", "", `if kind is a CRD, it should be installed before calling Start: no matches for kind "Gadget" in version "toys.example/v1"`)
				time.Sleep(10 * time.Second)
			}
			return nil
		})
		if text := messageOf(r, check.Unserved); strings.Contains(text, "CustomResourceDefinition gadgets.toys.example") != (looks == 3) {
			t.Errorf("after %d log lines: got %s %v: %s", looks, r.Status, r.Failed(), text)
		}
	}
}

// An informer whose lists are all rejected never syncs, which fails the run.
func TestInformerThatIsRefused(t *testing.T) {
	r := runProgram(t, sim.Options{Seed: 1}, func(ctx context.Context, env *agent.Env) error {
		client, err := dynamic.NewForConfig(sim.RESTConfig(env))
		if err != nil {
			return err
		}
		for range 3 {
			pods := client.Resource(schema.GroupVersionResource{Version: "v1", Resource: "pods"})
			if _, err := pods.List(ctx, metav1.ListOptions{FieldSelector: "spec.nothing=1"}); err == nil {
				t.Error("want a refusal, got a list")
			}
			time.Sleep(time.Second)
		}
		return nil
	})
	if text := messageOf(r, check.Unserved); !strings.Contains(text, "the informer of toy-controller for Pod never syncs: the API server rejected all 3 lists") {
		t.Errorf("want the unserved check to name the informer, got %v: %s", r.Failed(), text)
	}
}
