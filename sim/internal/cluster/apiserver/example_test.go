package apiserver_test

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// An ordinary client reaches the server through its HTTP transport, while a fake cluster component
// calls the server's Go methods directly.
func Example() {
	server := apiserver.New(apiserver.Options{Seed: 1})
	server.Observe(func(c engine.Change) { fmt.Println(c.Type, c.Ref) })

	client := kubernetes.NewForConfigOrDie(&rest.Config{Host: "http://simulated", Transport: server.Transport()})
	pod, err := client.CoreV1().Pods("default").Create(context.Background(),
		&corev1.Pod{ObjectMeta: metav1.ObjectMeta{GenerateName: "virt-launcher-vm-"},
			Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "compute", Image: "launcher"}}}}, metav1.CreateOptions{})
	if err != nil {
		fmt.Println(err)
		return
	}

	ref := engine.Ref{Kind: "Pod", Namespace: pod.Namespace, Name: pod.Name}
	if err := server.Bind(ref, "node-a"); err != nil {
		fmt.Println(err)
		return
	}
	bound, err := server.Get(ref)
	if err != nil {
		fmt.Println(err)
		return
	}
	fmt.Println(apiserver.As[corev1.Pod](bound).Spec.NodeName)
	// Output:
	// ADDED Pod default/virt-launcher-vm-9xrkr
	// MODIFIED Pod default/virt-launcher-vm-9xrkr
	// node-a
}
