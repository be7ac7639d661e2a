package cluster_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/cluster"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/clustertest"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
)

var names = []string{"garbage-collector", "kubelet", "pod-gc", "scheduler"}

const nodeAndPod = `
apiVersion: v1
kind: Node
metadata: {name: node-a}
status: {allocatable: {cpu: "16", memory: 64Gi, pods: "110"}}
---
apiVersion: v1
kind: Pod
metadata: {name: web, namespace: default}
spec: {containers: [{name: web, image: web}]}
`

func TestNewErrors(t *testing.T) {
	for _, c := range []struct {
		name     string
		names    []string
		settings map[string]string
		want     string
	}{
		{"unknown fake", []string{"kublet"}, nil, `unknown fake "kublet": want one of ` + strings.Join(cluster.Names(cluster.Fakes()), ", ")},
		{"wrong value", names, map[string]string{"scheduler.latency": "fast"},
			`fake scheduler: setting scheduler.latency: want a duration of at least 0 such as 500ms or 2s, found "fast"`},
	} {
		t.Run(c.name, func(t *testing.T) {
			_, err := cluster.New(clustertest.New(t, nil).Host(), cluster.Fakes(), c.names, c.settings)
			if err == nil {
				t.Fatal("want an error, found none")
			}
			if diff := cmp.Diff(c.want, err.Error()); diff != "" {
				t.Errorf("error (-want +found):\n%s", diff)
			}
		})
	}
}

// TestNewWithoutKinds checks that a fake fails to start if a kind that it watches is not served.
func TestNewWithoutKinds(t *testing.T) {
	for _, name := range names[1:] { // the garbage collector watches no particular kind
		s := clustertest.New(t, nil)
		s.API = apiserver.New(apiserver.Options{Resources: []apiserver.Resource{}})
		_, err := cluster.New(s.Host(), cluster.Fakes(), []string{name}, nil)
		if err == nil || !strings.HasPrefix(err.Error(), "fake "+name+": ") {
			t.Errorf("%s: want an error that names it, found %v", name, err)
		}
	}
}

func TestSettings(t *testing.T) {
	for _, c := range []struct {
		key          string
		right, wrong []string
	}{
		{"scheduler.latency", []string{"0s", "5ms"}, []string{"", "5", "-1s"}},
		{"kubelet.startLatency", []string{"2s"}, []string{"soon"}},
		{"kubelet.stopLatency", []string{"2s"}, []string{"soon"}},
		{"pod-gc.offset", []string{"0s", "19.999s"}, []string{"", "-1s", "20s"}},
	} {
		var setting fakekit.Setting
		for _, d := range cluster.Fakes() {
			for _, s := range d.Settings {
				if s.Key == c.key {
					setting = s
				}
			}
		}
		if setting.Check == nil || setting.About == "" {
			t.Errorf("%s: want a setting that is described and checked, found %+v", c.key, setting)
			continue
		}
		for _, value := range append(c.right, setting.Default) {
			if err := setting.Check(value); err != nil {
				t.Errorf("%s: %q: want it accepted, found %v", c.key, value, err)
			}
		}
		for _, value := range c.wrong {
			if setting.Check(value) == nil {
				t.Errorf("%s: %q: want an error, found none", c.key, value)
			}
		}
	}
}

// start starts the fakes with one node and one unscheduled pod.
func start(t *testing.T, names []string) (*clustertest.Stage, *cluster.Cluster) {
	t.Helper()
	s := clustertest.New(t, nil)
	s.Load(nodeAndPod)
	c, err := cluster.New(s.Host(), cluster.Fakes(), names, nil)
	if err != nil {
		t.Fatal(err)
	}
	return s, c
}

func phase(s *clustertest.Stage) string {
	return fakekit.String(s.Object("Pod", "default/web"), "status", "phase")
}

// TestCrash checks that the fakes of node components, such as the kubelet, cannot be crashed, and
// that pods are scheduled only after a crashed scheduler restarts.
func TestCrash(t *testing.T) {
	s, c := start(t, names)
	for _, kill := range []func(string) error{c.Crash, c.Restart} {
		err := kill("kubelet")
		if err == nil || !strings.HasSuffix(err.Error(), "in this run there are kube-scheduler, kube-controller-manager, garbage-collector") {
			t.Errorf("want an error that lists the processes that can be killed, found %v", err)
		}
	}
	if err := c.Crash("kube-scheduler"); err != nil {
		t.Fatal(err)
	}
	s.Engine.Advance(time.Minute)
	if got := phase(s); got != "Pending" {
		t.Errorf("without a scheduler: want the pod Pending, found %q", got)
	}
	if err := c.Restart("kube-scheduler"); err != nil {
		t.Fatal(err)
	}
	s.Engine.Advance(2 * time.Minute)
	if got := phase(s); got != "Running" {
		t.Errorf("with a new one: want the pod Running, found %q", got)
	}
}

// TestStop checks that a stopped cluster takes no more steps.
func TestStop(t *testing.T) {
	s, c := start(t, names)
	s.Engine.Advance(time.Second) // the containers are starting
	c.Stop()
	before := len(s.Steps())
	s.Engine.Advance(time.Hour)
	if after := len(s.Steps()); before == 0 || after != before {
		t.Errorf("want some steps before Stop and none after, found %v", s.Steps()[before:])
	}
}

// TestOrderOfNames checks that a run does not depend on the order in which its fakes are listed.
func TestOrderOfNames(t *testing.T) {
	backwards := slices.Clone(names)
	slices.Reverse(backwards)
	var hashes []uint64
	for _, names := range [][]string{names, backwards} {
		s, _ := start(t, names)
		s.Engine.Advance(time.Minute)
		hashes = append(hashes, s.Engine.Trace().Hash)
	}
	if hashes[0] != hashes[1] {
		t.Errorf("want the same trace, found the hashes %x", hashes)
	}
}
