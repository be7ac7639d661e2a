package apiserver

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

func TestClusterHasItsObjects(t *testing.T) {
	s := New(Options{Clock: &testClock{}, Seed: 1, Cluster: true, Resources: append(Builtin(), toys...)})
	if s.Version() != 1 {
		t.Errorf("want bootstrap objects to consume no resourceVersion, but the server is at %d", s.Version())
	}
	for kind, want := range map[string][]string{
		"Namespace":      {"default", "kube-node-lease", "kube-public", "kube-system"},
		"ServiceAccount": {"default/default", "kube-node-lease/default", "kube-public/default", "kube-system/default"},
		"ConfigMap": {"default/kube-root-ca.crt", "kube-node-lease/kube-root-ca.crt", "kube-public/kube-root-ca.crt",
			"kube-system/extension-apiserver-authentication", "kube-system/kube-root-ca.crt"},
		"Service":       {"default/kubernetes"},
		"Endpoints":     {"default/kubernetes"},
		"EndpointSlice": {"default/kubernetes"},
		"ServiceCIDR":   {"kubernetes"},
		"PriorityClass": {"system-cluster-critical", "system-node-critical"},
	} {
		var got []string
		for _, o := range s.List(kind, "") {
			got = append(got, o.Ref().Key())
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", kind, diff)
		}
	}
	for name, priority := range map[string]int64{"v1.": 18000, "v1.apps": 17800, "v1.toys.example.com": 1000} {
		o, err := s.Get(engine.Ref{Kind: "APIService", Name: name})
		if err != nil {
			t.Error(err)
			continue
		}
		if got := jsonmap.Child(o.Content(), "spec")["groupPriorityMinimum"]; got != priority {
			t.Errorf("%s: want priority %d, got %v", name, priority, got)
		}
	}
}

// A new namespace and its default objects share one resourceVersion, and the watch of each kind
// sees its own event.
func TestNamespaceGetsItsObjects(t *testing.T) {
	s := New(Options{Clock: &testClock{}, Seed: 1, Cluster: true})
	var observed []string
	s.Observe(func(c engine.Change) { observed = append(observed, c.Ref.String()) })
	watched := map[string]func() []string{}
	for _, kind := range []string{"Namespace", "ConfigMap", "ServiceAccount"} {
		w, err := s.Watch(kind, WatchOptions{ResourceVersion: "1"})
		if err != nil {
			t.Fatal(err)
		}
		watched[kind] = collect(w)
	}
	mustCreate(t, s, "{apiVersion: v1, kind: Namespace, metadata: {name: shop}}")
	if s.Version() != 2 {
		t.Errorf("want one revision, the server is at %d", s.Version())
	}
	if diff := cmp.Diff([]string{"Namespace shop", "ServiceAccount shop/default", "ConfigMap shop/kube-root-ca.crt"}, observed); diff != "" {
		t.Errorf("observed writes (-want +got):\n%s", diff)
	}
	for kind, want := range map[string]string{"Namespace": "ADDED shop 2", "ConfigMap": "ADDED shop/kube-root-ca.crt 2", "ServiceAccount": "ADDED shop/default 2"} {
		if diff := cmp.Diff([]string{want}, watched[kind]()); diff != "" {
			t.Errorf("%s (-want +got):\n%s", kind, diff)
		}
	}
	mustCreate(t, s, "{apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: shop}}")
	if s.Version() != 3 {
		t.Errorf("want the next write to be at 3, it is at %d", s.Version())
	}
}

func TestRolesAreLoadedOnDemand(t *testing.T) {
	s := New(Options{Cluster: true})
	mustCreate(t, s, "{apiVersion: v1, kind: Pod, metadata: {name: a, namespace: default}}")
	for o := range s.All() {
		if o.Resource().Group == "rbac.authorization.k8s.io" {
			t.Fatalf("want no roles before they are accessed, got %s", o.Ref())
		}
	}
	for kind, key := range map[string]string{"ClusterRole": "system:auth-delegator", "ClusterRoleBinding": "cluster-admin",
		"Role": "kube-system/extension-apiserver-authentication-reader", "RoleBinding": "kube-system/system::extension-apiserver-authentication-reader"} {
		if o := s.lookUp(kind, key); o == nil || o.Version() != 1 {
			t.Errorf("want %s %s from the start, got %v", kind, key, o)
		}
	}
}
