package apiserver_test

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	kubefake "k8s.io/client-go/kubernetes/fake"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"

	"github.com/vmreplay/vmreplay/sim/apiserver"
	"github.com/vmreplay/vmreplay/sim/apiserver/fake"
)

func Example_fakeClientset() {
	server := apiserver.New(apiserver.Options{})
	config := &rest.Config{Host: "http://simulated", Transport: server.Transport(), QPS: -1}

	clientset := kubefake.NewClientset()
	if err := fake.Route(&clientset.Fake, config, scheme.Scheme); err != nil {
		panic(err)
	}

	ctx := context.Background()
	configMaps := clientset.CoreV1().ConfigMaps("default")
	created, err := configMaps.Create(ctx, &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: "settings"}}, metav1.CreateOptions{})
	if err != nil {
		panic(err)
	}

	// Both updates carry the same resourceVersion. A plain fake accepts the second one.
	for _, color := range []string{"red", "blue"} {
		created.Data = map[string]string{"color": color}
		_, err := configMaps.Update(ctx, created, metav1.UpdateOptions{})
		fmt.Println(color, "conflict:", apierrors.IsConflict(err))
	}
	fmt.Println("recorded actions:", len(clientset.Actions()))

	// Output:
	// red conflict: false
	// blue conflict: true
	// recorded actions: 3
}
