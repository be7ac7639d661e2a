package simulator

import (
	"testing"
	"testing/synctest"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

	"github.com/vmreplay/vmreplay/sim/internal/cluster"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
)

// A client's pod is scheduled and started only while the clock runs.
func TestLive(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ready := map[string]any{"allocatable": map[string]any{"cpu": "4", "memory": "1Gi", "pods": "9"}}
		node := map[string]any{"apiVersion": "v1", "kind": "Node", "metadata": map[string]any{"name": "node-a"}, "status": ready}
		bare, err := New()
		if err != nil {
			t.Fatal(err)
		}
		scenario, err := bare.Compile(&scenario.Scenario{Given: scenario.Given{
			Objects: []scenario.Object{{Content: node}}, Fakes: []string{"scheduler", "kubelet"},
		}})
		if err != nil {
			t.Fatal(err)
		}
		live, err := NewLive(scenario, 0, Options{})
		if err != nil {
			t.Fatal(err)
		}
		pods := kubernetes.NewForConfigOrDie(&rest.Config{Host: "http://live", Transport: live}).CoreV1().Pods("default")
		pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: "a"}, Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "c", Image: "c"}}}}
		if _, err := pods.Create(t.Context(), pod, metav1.CreateOptions{}); err != nil {
			t.Fatal(err)
		}
		expect := func(phase corev1.PodPhase) {
			t.Helper()
			time.Sleep(time.Minute)
			if found, err := pods.Get(t.Context(), "a", metav1.GetOptions{}); err != nil || found.Status.Phase != phase {
				t.Errorf("want the pod %s, found %s, error %v", phase, found.Status.Phase, err)
			}
		}
		expect(corev1.PodPending)
		go live.Run(t.Context())
		expect(corev1.PodRunning)
	})
}

// Kubernetes' own controllers create the pods of a client's Deployment, and stop with the cluster.
func TestLiveControllers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		bare, err := New()
		if err != nil {
			t.Fatal(err)
		}
		fakes, objects := cluster.Working()
		given := scenario.Given{Fakes: fakes}
		for _, o := range objects {
			given.Objects = append(given.Objects, scenario.Object{Content: o})
		}
		scenario, err := bare.Compile(&scenario.Scenario{Given: given})
		if err != nil {
			t.Fatal(err)
		}
		live, err := NewLive(scenario, 0, Options{})
		if err != nil {
			t.Fatal(err)
		}
		go live.Run(t.Context())
		web := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Name: "web"}, Spec: appsv1.DeploymentSpec{Replicas: new(int32(3)), Selector: metav1.SetAsLabelSelector(map[string]string{"app": "web"})}}
		web.Spec.Template = corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: map[string]string{"app": "web"}}, Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "c", Image: "c"}}}}
		deployments := kubernetes.NewForConfigOrDie(&rest.Config{Host: "http://live", Transport: live}).AppsV1().Deployments("default")
		if _, err := deployments.Create(t.Context(), web, metav1.CreateOptions{}); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Minute)
		if found, err := deployments.Get(t.Context(), "web", metav1.GetOptions{}); err != nil || found.Status.ReadyReplicas != 3 {
			t.Errorf("want 3 ready replicas, found %d, error %v", found.Status.ReadyReplicas, err)
		}
	})
}
