package cluster_test

import (
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/kubelet"
)

func TestKubeletPodsFinish(t *testing.T) {
	for _, test := range []struct {
		finish       bool
		policy, want string
	}{{true, "Never", "Succeeded"}, {true, "OnFailure", "Succeeded"}, {true, "Always", "Running"}, {false, "Never", "Running"}} {
		for range 2 {
			pod := strings.Replace(plainPod, "nodeName:", "restartPolicy: "+test.policy+", nodeName:", 1)
			r := startKubeletWith(t, pod, kubelet.Options{JobLatency: time.Second, PodsFinish: test.finish})
			r.Engine.Advance(time.Minute)
			if got := fakekit.String(r.Object("Pod", "default/one"), "status", "phase"); got != test.want {
				t.Errorf("%+v: got %s", test, got)
			}
		}
	}
}

// The policy Always restarts the containers of a pod, but not an init container that has succeeded.
func TestAnInitContainerRunsOnce(t *testing.T) {
	pod := strings.Replace(plainPod, "nodeName:", "restartPolicy: Always, initContainers: [{name: setup, image: setup}], nodeName:", 1)
	for range 2 {
		r := startKubeletWith(t, pod, kubelet.Options{JobLatency: time.Second})
		r.Engine.Advance(time.Minute)
		if got := fakekit.String(r.Object("Pod", "default/one"), "status", "phase"); got != "Running" {
			t.Errorf("got the phase %s, want Running", got)
		}
	}
}
