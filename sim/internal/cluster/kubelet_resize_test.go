package cluster_test

import (
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
)

func TestKubeletResize(t *testing.T) {
	r := startKubelet(t, strings.Replace(plainPod, "image: web", "image: web, resources: {requests: {cpu: '1'}}", 1))
	r.Engine.Advance(5 * time.Second)
	more := `{"spec":{"containers":[{"name":"web","resources":{"requests":{"cpu":"2"}}}]}}`
	if _, err := r.API.Patch(podRef, types.StrategicMergePatchType, []byte(more), "resize"); err != nil {
		t.Fatal(err)
	}
	r.Engine.Advance(6 * time.Second)
	status := fakekit.Items(r.Object("Pod", "default/one"), "status", "containerStatuses")[0]
	if fakekit.String(status, "resources", "requests", "cpu") != "2" || !fakekit.Bool(status, "ready") {
		t.Errorf("want a ready container with 2 CPUs, found %v", status)
	}
}
