package apiserver_test

import (
	"net/http"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/loopback"
)

// TestLoopbackClients writes and watches through the kubeconfig. A watch must end on its timeout, when the
// client stops it, and when the server closes.
func TestLoopbackClients(t *testing.T) {
	server, err := loopback.Listen(apiserver.New(apiserver.Options{}).Handler(), 0)
	if err != nil {
		t.Fatal(err)
	}
	kubeconfig, err := server.Kubeconfig()
	if err != nil {
		t.Fatal(err)
	}
	config, err := clientcmd.RESTConfigFromKubeConfig(kubeconfig)
	if err != nil {
		t.Fatal(err)
	}
	maps := kubernetes.NewForConfigOrDie(config).CoreV1().ConfigMaps("default")
	open := func(o metav1.ListOptions) watch.Interface {
		w, err := maps.Watch(t.Context(), o)
		if err != nil {
			t.Fatal(err)
		}
		return w
	}
	brief, stopped, lasting := open(metav1.ListOptions{TimeoutSeconds: new(int64(1))}), open(metav1.ListOptions{}), open(metav1.ListOptions{})
	if _, err := maps.Create(t.Context(), &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: "a"}}, metav1.CreateOptions{}); err != nil {
		t.Fatal(err)
	}
	for _, w := range []watch.Interface{brief, stopped, lasting} {
		if e := nextEvent(t, w); e == nil || e.Type != watch.Added {
			t.Errorf("want the new object, got %v", e)
		}
	}
	if e := nextEvent(t, brief); e != nil {
		t.Errorf("after its timeout: want the end of the watch, got %v", e)
	}
	stopped.Stop()
	if err := server.Close(); err != nil {
		t.Error(err)
	}
	if e := nextEvent(t, lasting); e != nil && e.Type != watch.Error {
		t.Errorf("after the server ended: want the end of the watch, got %v", e)
	}
}

// nextEvent returns the next event of a watch, or nil if the watch has ended.
func nextEvent(t *testing.T, w watch.Interface) *watch.Event {
	t.Helper()
	select {
	case e, ok := <-w.ResultChan():
		if !ok {
			return nil
		}
		return &e
	case <-time.After(30 * time.Second):
		t.Fatal("timed out waiting for an event or the end of the watch")
		return nil
	}
}

// Go's clients would accept a certificate that is its own authority, but others do not.
func TestServerIsNotItsOwnAuthority(t *testing.T) {
	server, err := loopback.Listen(http.NotFoundHandler(), 0)
	if err != nil {
		t.Fatal(err)
	}
	defer server.Close()
	client, err := rest.HTTPClientFor(server.Config())
	if err != nil {
		t.Fatal(err)
	}
	response, err := client.Get(server.URL())
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	if chain := response.TLS.VerifiedChains[0]; len(chain) != 2 || chain[0].IsCA {
		t.Errorf("want the server's certificate and an authority, got %d certificates, and IsCA %v for the first", len(chain), chain[0].IsCA)
	}
}
