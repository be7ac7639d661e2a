//go:build conformance

package conformance

import (
	"context"
	"regexp"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
)

// TestInitialObjects compares the objects of two new clusters. The real server has no controller
// manager, so objects that one would create are not compared.
func TestInitialObjects(t *testing.T) {
	s := apiserver.New(apiserver.Options{Clock: wallClock{time.Now()}, Seed: 1, Cluster: true})
	ours := &server{name: "simulated", config: &rest.Config{Host: "http://simulated", Transport: s.Transport()}}
	_, config := start(t, func(env *envtest.Environment) {
		withoutCRDs(env)
		env.ControlPlane.APIServer.Configure().Set("advertise-address", "192.0.2.1").Set("service-cluster-ip-range", "10.0.0.0/16")
	})
	var transcripts [][]entry
	for _, of := range []*server{{name: "real", config: config}, ours} {
		c := newCaseRun(t.Context(), t, of, "begin")
		// A real server creates some of these objects shortly after it becomes ready.
		c.ok(wait.PollUntilContextTimeout(c.ctx, 100*time.Millisecond, waitTimeout, true, func(ctx context.Context) (bool, error) {
			_, err := c.kube.CoreV1().Namespaces().Get(ctx, "kube-node-lease", metav1.GetOptions{})
			_, later := c.kube.DiscoveryV1().EndpointSlices("default").Get(ctx, "kubernetes", metav1.GetOptions{})
			return err == nil && later == nil, nil
		}))
		c.rec.reset()
		c.rawGet("/api/v1/namespaces?labelSelector=kubernetes.io/metadata.name!%3DNS", "application/json")
		c.rawGet("/api/v1/namespaces/default/services/kubernetes", "application/json")
		c.rawGet("/apis/scheduling.k8s.io/v1/priorityclasses", "application/json")
		c.rawGet("/apis/apiregistration.k8s.io/v1/apiservices?labelSelector=kube-aggregator.kubernetes.io/automanaged%3Donstart", "application/json")
		c.rawGet("/api/v1/endpoints", "application/json")
		c.rawGet("/apis/discovery.k8s.io/v1/endpointslices", "application/json")
		c.rawGet("/apis/networking.k8s.io/v1/servicecidrs", "application/json")
		for _, plural := range []string{"clusterroles", "clusterrolebindings", "roles", "rolebindings"} {
			c.rawGet("/apis/rbac.authorization.k8s.io/v1/"+plural, "application/json")
		}
		transcripts = append(transcripts, masked(c.rec.entries(), false))
	}
	for _, d := range differences(transcripts[0], transcripts[1]) {
		// The simulated initial objects use no revisions, and the real server listens on a random
		// port.
		if !strings.HasSuffix(d.path, ".metadata.resourceVersion") && !strings.HasSuffix(d.path, ".spec.ports.0.targetPort") && !listenPort.MatchString(d.path) {
			t.Errorf("%s", d)
		}
	}
}

var listenPort = regexp.MustCompile(`/endpoint.*\.ports\.0\.port$`)
