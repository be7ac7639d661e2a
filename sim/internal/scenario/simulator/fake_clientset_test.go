package simulator_test

import (
	"context"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	kubefake "k8s.io/client-go/kubernetes/fake"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/tools/cache"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/apiserver/fake"
	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

const labelled = `
apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: labelled, control: true}
given:
  objects:
    - &pod
      apiVersion: v1
      kind: Pod
      metadata: {name: a, namespace: default, uid: pod-a}
      spec: {containers: [{name: c, image: example.com/c}]}
controllers:
  - {name: labeller, type: toy}
timeline:
  - name: created
    at: 1s
    apply: {<<: *pod, metadata: {name: b, namespace: default, uid: pod-b}}
until: 5s
expect:
  - name: labels
    eventually: pods().all(p, p.metadata.?labels.seen.orValue("") == "yes")
    within: 1s
    of: created
verdicts:
  green: [none]
`

func labelledScenario(t *testing.T) *run.LoadedScenario {
	t.Helper()
	files := fstest.MapFS{"labelled.yaml": {Data: []byte(labelled)}}
	simulator, err := sim.New(sim.Pack{Name: "toy", Controllers: []run.RunnableController{labeller(configClient)}})
	if err != nil {
		t.Fatal(err)
	}
	loaded, err := scenario.Load(files, "labelled.yaml", nil, simulator.Catalog())
	if err != nil {
		t.Fatal(err)
	}
	scenario, err := simulator.Compile(loaded)
	if err != nil {
		t.Fatal(err)
	}
	return scenario
}

// routedClient returns a fake clientset whose requests are scheduled by the simulation engine.
func routedClient(env *agent.Env) (kubernetes.Interface, error) {
	c := kubefake.NewClientset()
	return c, fake.Route(&c.Fake, sim.RESTConfig(env), scheme.Scheme)
}

func configClient(env *agent.Env) (kubernetes.Interface, error) {
	return kubernetes.NewForConfig(sim.RESTConfig(env))
}

// labeller returns a controller that labels pods and retries on failure.
func labeller(clientOf func(*agent.Env) (kubernetes.Interface, error)) run.RunnableController {
	return run.RunnableController{Type: "toy", Variants: []string{"none"}, Run: func(ctx context.Context, env *agent.Env, _ string) error {
		client, err := clientOf(env)
		if err != nil {
			return err
		}
		queue := sim.Queue(env, "pods")
		factory := informers.NewSharedInformerFactory(client, 0)
		pods := factory.Core().V1().Pods()
		if _, err := pods.Informer().AddEventHandler(cache.ResourceEventHandlerFuncs{
			AddFunc: func(o any) { queue.Add(o.(*corev1.Pod).Name) },
		}); err != nil {
			return err
		}
		factory.Start(ctx.Done())
		go func() {
			<-ctx.Done()
			queue.ShutDown()
		}()
		for {
			name, down := queue.Get()
			if down {
				factory.Shutdown()
				return nil
			}
			if labelPod(ctx, client, name) != nil {
				queue.AddRateLimited(name)
			}
			queue.Done(name)
		}
	}}
}

func labelPod(ctx context.Context, client kubernetes.Interface, name string) error {
	pod, err := client.CoreV1().Pods("default").Get(ctx, name, metav1.GetOptions{})
	if err != nil {
		return err
	}
	pod.Labels = map[string]string{"seen": "yes"}
	_, err = client.CoreV1().Pods("default").Update(ctx, pod, metav1.UpdateOptions{})
	return err
}

func runLabeller(t *testing.T, clientOf func(*agent.Env) (kubernetes.Interface, error), schedule ...engine.Fault) *run.Result {
	t.Helper()
	return sim.Run(t, labelledScenario(t), "none", sim.Options{Seed: 1, Schedule: schedule, Subjects: []run.RunnableController{labeller(clientOf)}})
}

func pointsOf(r *run.Result) []string {
	var all []string
	for _, s := range r.Trace.Steps {
		if p := s.Point.String(); !strings.Contains(p, "BOOKMARK") {
			all = append(all, s.At.String()+" "+p+": "+s.Outcome)
		}
	}
	return all
}

// TestFakeClientsetReplays checks that a controller built on a fake clientset is scheduled and replayed
// exactly like one built on a rest.Config.
func TestFakeClientsetReplays(t *testing.T) {
	failure := engine.Fault{Point: "labeller: update Pod default/b #1", Effect: fault.Status(500)}
	for _, c := range []struct {
		name     string
		schedule []engine.Fault
		updates  int // expected number of updates of pod b
	}{
		{"no fault", nil, 1},
		{"an update fails", []engine.Fault{failure}, 2},
	} {
		t.Run(c.name, func(t *testing.T) {
			one, two := runLabeller(t, routedClient, c.schedule...), runLabeller(t, routedClient, c.schedule...)
			if one.Red() || len(one.Unapplied) > 0 {
				t.Fatalf("want all checks to pass and all faults applied, found %v and %v", one.Checks, one.Unapplied)
			}
			if one.Trace.Hash != two.Trace.Hash {
				t.Error(run.Difference(one.Trace, two.Trace))
			}
			n := 0
			for _, p := range pointsOf(one) {
				if strings.Contains(p, "update Pod default/b") {
					n++
				}
			}
			if n != c.updates {
				t.Errorf("want %d updates of b, found %d in %v", c.updates, n, pointsOf(one))
			}
			if diff := cmp.Diff(pointsOf(runLabeller(t, configClient, c.schedule...)), pointsOf(one)); diff != "" {
				t.Errorf("steps with a rest.Config (-) and with a routed fake (+):\n%s", diff)
			}
			if !slices.ContainsFunc(pointsOf(one), func(p string) bool { return strings.Contains(p, "deliver Pod default/b ADDED #1") }) {
				t.Error("the informer's events are not scheduled by the engine")
			}
		})
	}
}
