//go:build conformance

package conformance

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/kubernetes"
	"pgregory.net/rapid"
)

var (
	clusters    = flag.Int("clusters", 0, "the number of random clusters on which the schedulers must agree; 0 means 75, or 300 with -all-scenarios")
	clusterSeed = flag.Int("cluster-seed", 1, "seed of the first random cluster")
)

// TestScheduler gives random clusters to the real kube-scheduler and to the fake one. They must
// agree on whether the pod is schedulable, on the node if only one fits, and on the reason if none
// does.
func TestScheduler(t *testing.T) {
	count := cmp.Or(*clusters, 75)
	if *allScenarios {
		count = cmp.Or(*clusters, 300)
	}
	env, config := start(t, withoutCRDs)
	startProgram(t, env, "kube-scheduler")
	config.QPS = -1
	client, err := kubernetes.NewForConfig(config)
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("seeds %d to %d", *clusterSeed, *clusterSeed+count-1)
	for seed := *clusterSeed; seed < *clusterSeed+count; seed++ {
		namespace := fmt.Sprintf("cluster-%d", seed)
		c := rapid.Custom(func(r *rapid.T) smallCluster { return drawCluster(r, namespace) }).Example(seed)
		ok := t.Run(fmt.Sprintf("seed %d", seed), func(t *testing.T) {
			ours := placedByFake(t, c, namespace)
			theirs := placedByScheduler(t, client, c, namespace, ours)
			if !agree(t, c, ours, theirs) {
				t.Errorf("pod %+v\n  real:     %+v\n  fake:     %+v", c.pod.Spec, theirs, ours)
			}
		})
		finalSummary.count("scheduler clusters", ok)
	}
}

// agree compares two placements. If several nodes fit, the real scheduler chooses by score and at
// random, and the fake takes the first by name.
func agree(tb testing.TB, c smallCluster, ours, theirs placement) bool {
	if ours.node == "" || theirs.node == "" {
		return ours == theirs
	}
	if ours.node == theirs.node {
		return true
	}
	// Another node is acceptable if the fake also chooses it when it is the only candidate.
	alone := smallCluster{running: c.running, pod: *c.pod.DeepCopy(), nodes: c.nodes}
	alone.pod.Spec.NodeSelector = map[string]string{"kubernetes.io/hostname": theirs.node}
	for k, v := range c.pod.Spec.NodeSelector {
		alone.pod.Spec.NodeSelector[k] = v
	}
	return placedByFake(tb, alone, "default").node == theirs.node
}

// tries is how often the pod is created while the schedulers differ. The real one may not have seen
// all nodes yet on the first attempt.
const tries = 4

// placedByScheduler creates the cluster and returns the real scheduler's placement. The cluster is
// deleted when the test ends.
func placedByScheduler(t *testing.T, client kubernetes.Interface, c smallCluster, namespace string, want placement) placement {
	t.Helper()
	ctx := t.Context()
	ns := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: namespace}}
	must(client.CoreV1().Namespaces().Create(ctx, ns, metav1.CreateOptions{}))(t)
	for i := range c.nodes {
		must(client.CoreV1().Nodes().Create(ctx, &c.nodes[i], metav1.CreateOptions{}))(t)
	}
	t.Cleanup(func() { removeCluster(t, client, c, namespace) })
	for i := range c.running {
		p := must(client.CoreV1().Pods(namespace).Create(ctx, &c.running[i], metav1.CreateOptions{}))(t)
		p.Status.Phase = corev1.PodRunning
		must(client.CoreV1().Pods(namespace).UpdateStatus(ctx, p, metav1.UpdateOptions{}))(t)
	}
	var got placement
	for n := range tries {
		p := c.pod.DeepCopy()
		p.Name = fmt.Sprintf("%s-%d", p.Name, n)
		must(client.CoreV1().Pods(namespace).Create(ctx, p, metav1.CreateOptions{}))(t)
		got = awaitPlacement(t, client, namespace, p.Name)
		if agree(t, c, want, got) {
			return got
		}
		must(0, client.CoreV1().Pods(namespace).Delete(ctx, p.Name, *metav1.NewDeleteOptions(0)))(t)
	}
	return got
}

func must[T any](v T, err error) func(*testing.T) T {
	return func(t *testing.T) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return v
	}
}

func awaitPlacement(t *testing.T, client kubernetes.Interface, namespace, name string) placement {
	t.Helper()
	var got placement
	err := wait.PollUntilContextTimeout(t.Context(), 5*time.Millisecond, waitTimeout, true, func(ctx context.Context) (bool, error) {
		p, err := client.CoreV1().Pods(namespace).Get(ctx, name, metav1.GetOptions{})
		if err != nil {
			return false, err
		}
		got = placementOf(p)
		return got != placement{}, nil
	})
	if err != nil {
		t.Fatalf("kube-scheduler made no decision on pod %s/%s within %s: %v", namespace, name, waitTimeout, err)
	}
	return got
}

func removeCluster(t *testing.T, client kubernetes.Interface, c smallCluster, namespace string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), waitTimeout)
	defer cancel()
	must(0, client.CoreV1().Pods(namespace).DeleteCollection(ctx, *metav1.NewDeleteOptions(0), metav1.ListOptions{}))(t)
	for _, n := range c.nodes {
		must(0, client.CoreV1().Nodes().Delete(ctx, n.Name, metav1.DeleteOptions{}))(t)
	}
}
