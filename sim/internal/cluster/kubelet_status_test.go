package cluster_test

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/kubelet"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

var podRef = engine.Ref{Kind: fakekit.KindPod, Namespace: "default", Name: "one"}

// TestKubeletReadiness checks that ContainersReady and Ready are separate: only Ready waits for the
// readiness gate.
func TestKubeletReadiness(t *testing.T) {
	r := startKubelet(t, withPort)
	r.wire.installed = true
	status := func(kind string) string {
		return fakekit.String(fakekit.Condition(r.Object("Pod", "default/one"), kind), "status")
	}
	r.Engine.Advance(5 * time.Second)
	found := map[string]string{"ContainersReady": status("ContainersReady"), "Ready": status("Ready")}
	if diff := cmp.Diff(map[string]string{"ContainersReady": "True", "Ready": "False"}, found); diff != "" {
		t.Errorf("closed gate (-want +found):\n%s", diff)
	}
	gate := fakekit.New(r.Host(), "controller").PatchLive(podRef, "pod-1", fakekit.Status, func(content map[string]any) bool {
		return fakekit.SetCondition(content, r.Engine.Wall(), "example.com/open", "True", "", "")
	})
	if _, err := gate.Do(); err != nil {
		t.Fatal(err)
	}
	r.Engine.Advance(6 * time.Second)
	if status("Ready") != "True" {
		t.Errorf("want the pod Ready with an open gate, found %q", status("Ready"))
	}
	r.Delete("Pod", "default/one")
	r.Engine.Advance(7*time.Second + 3*time.Millisecond)
	for _, c := range fakekit.Items(r.Object("Pod", "default/one"), "status", "containerStatuses") {
		if fakekit.Bool(c, "ready") || fakekit.Map(c, "state", "terminated") == nil {
			t.Errorf("want the container terminated, found %v", c)
		}
	}
}

// TestKubeletKilled checks that containers are killed if they do not exit within the grace period.
func TestKubeletKilled(t *testing.T) {
	for _, c := range []struct {
		name string
		stop time.Duration // time that the containers need to stop
		want string
	}{
		{"just in time", 10 * time.Second, "11.002s default/one true"},
		{"too slow", 11 * time.Second, "11.002s default/one false"},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := startKubeletWith(t, runningPod, kubelet.Options{StopLatency: c.stop})
			r.At(time.Second, "delete", func() {
				grace := int64(10)
				w := fakekit.New(r.Host(), "timeline").Delete(podRef, "", &grace)
				if _, err := w.Do(); err != nil {
					t.Fatal(err)
				}
			})
			r.Engine.Advance(time.Minute)
			if diff := cmp.Diff([]string{c.want}, r.exits); diff != "" {
				t.Errorf("exits (-want +found):\n%s", diff)
			}
		})
	}
}
