package cluster_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/clustertest"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/garbage"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

const owner = `
apiVersion: v1
kind: ConfigMap
metadata: {name: owner, namespace: default, uid: owner-1}
`

func dependent(name, of, meta string) string {
	return fmt.Sprintf(`
apiVersion: v1
kind: ConfigMap
metadata: {name: %[1]s, namespace: default, uid: %[1]s-1%[3]s, ownerReferences: [{apiVersion: v1, kind: ConfigMap, name: %[2]s, uid: %[2]s-1, blockOwnerDeletion: true}]}
`, name, of, meta)
}

// leftByCollector returns the names of the remaining objects, with "-" appended to terminating ones.
func leftByCollector(s *clustertest.Stage) []string {
	names := []string{}
	for _, o := range s.API.List("ConfigMap", "default") {
		name := o.Ref().Name
		if o.Content()["metadata"].(map[string]any)["deletionTimestamp"] != nil {
			name += "-"
		}
		names = append(names, name)
	}
	return names
}

func TestGarbageCollector(t *testing.T) {
	background, foreground, orphan := metav1.DeletePropagationBackground, metav1.DeletePropagationForeground, metav1.DeletePropagationOrphan
	for _, c := range []struct {
		name    string
		policy  *metav1.DeletionPropagation // used to delete the owner; nil means that it is not deleted
		others  []string
		want    []string
		crashed bool
	}{
		{name: "nothing is deleted", others: []string{owner, dependent("child", "owner", "")}, want: []string{"child", "owner"}},
		{name: "an owner that never existed", others: []string{dependent("child", "owner", "")}, want: []string{}},
		{name: "background, two levels", policy: &background, others: []string{owner, dependent("child", "owner", ""), dependent("grandchild", "child", "")}, want: []string{}},
		{name: "foreground", policy: &foreground, others: []string{owner, dependent("child", "owner", ""), dependent("grandchild", "child", "")}, want: []string{}},
		{name: "foreground, a dependent has a finalizer", policy: &foreground, others: []string{owner, dependent("child", "owner", ", finalizers: [x/y]")}, want: []string{"child-", "owner-"}},
		{name: "foreground, a non-blocking dependent has a finalizer", policy: &foreground, want: []string{"child-"},
			others: []string{owner, strings.Replace(dependent("child", "owner", ", finalizers: [x/y]"), "true", "false", 1)}},
		{name: "foreground, a dependent has a second owner", policy: &foreground, want: []string{"child", "second"}, others: []string{owner, strings.ReplaceAll(owner, "owner", "second"),
			strings.Replace(dependent("child", "owner", ""), "}]", "}, {apiVersion: v1, kind: ConfigMap, name: second, uid: second-1}]", 1)}},
		{name: "foreground, an ownership cycle", policy: &foreground, others: []string{dependent("owner", "child", ""), dependent("child", "owner", "")}, want: []string{}},
		{name: "an owner in another namespace", others: []string{strings.Replace(owner, "default", "other", 1), dependent("child", "owner", "")}, want: []string{}},
		{name: "an owner of a kind that is not served", others: []string{strings.Replace(dependent("child", "owner", ""), "kind: ConfigMap,", "kind: Gadget,", 1)}, want: []string{"child"}},
		{name: "orphan", policy: &orphan, others: []string{owner, dependent("child", "owner", "")}, want: []string{"child"}},
		{name: "the collector is down", policy: &foreground, others: []string{owner, dependent("child", "owner", "")}, want: []string{"child", "owner-"}, crashed: true},
	} {
		t.Run(c.name, func(t *testing.T) {
			var traces [][]string
			for range 2 {
				s := clustertest.New(t, nil)
				for _, o := range c.others {
					s.Load(o)
				}
				g, err := garbage.New(s.Host(), garbage.Options{Latency: 20 * time.Millisecond})
				if err != nil {
					t.Fatal(err)
				}
				s.Engine.Advance(time.Second)
				if c.crashed {
					g.Stop()
				}
				if c.policy != nil {
					if err := s.API.Delete(engine.ParseKey("ConfigMap", "default/owner"), metav1.DeleteOptions{PropagationPolicy: c.policy}); err != nil {
						t.Fatal(err)
					}
				}
				s.Engine.Advance(time.Minute)
				if diff := cmp.Diff(c.want, leftByCollector(s)); diff != "" {
					t.Errorf("objects (-want +found):\n%s", diff)
				}
				quiet := len(s.Steps())
				s.Engine.Advance(24 * time.Hour)
				if steps := s.Steps(); len(steps) != quiet {
					t.Errorf("want no steps once there is nothing to write, found %q", steps[quiet:])
				}
				traces = append(traces, s.Steps())
			}
			if diff := cmp.Diff(traces[0], traces[1]); diff != "" {
				t.Errorf("two runs differ:\n%s", diff)
			}
		})
	}
}

// A pod whose owner was deleted is deleted, too.
func TestPodWithDeletedOwner(t *testing.T) {
	s := clustertest.New(t, nil)
	s.Load(`
apiVersion: v1
kind: Pod
metadata: {name: web, namespace: default, ownerReferences: [{apiVersion: v1, kind: ConfigMap, name: owner, uid: gone, controller: true}]}
spec: {containers: [{name: compute, image: i}]}
`)
	if _, err := garbage.New(s.Host(), garbage.Options{Latency: 20 * time.Millisecond}); err != nil {
		t.Fatal(err)
	}
	s.Engine.Advance(time.Second)
	if pod := s.Object(fakekit.KindPod, "default/web"); pod != nil {
		t.Errorf("want the pod gone, found %v", pod)
	}
	if diff := cmp.Diff([]string{"20ms garbage-collector: work Pod default/web #1", "21ms garbage-collector: delete Pod default/web #1"}, s.Steps()); diff != "" {
		t.Errorf("steps (-want +found):\n%s", diff)
	}
}

// Dependents are deleted with their owner even if the owner's CRD is removed at the same instant.
func TestOwnerDeletedWithItsCRD(t *testing.T) {
	s := clustertest.New(t, nil)
	s.Load(`{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: gadgets.example.com}, spec: {group: example.com, scope: Namespaced,
  names: {kind: Gadget, plural: gadgets}, versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]}}`)
	s.Load(strings.NewReplacer("v1", "example.com/v1", "ConfigMap", "Gadget").Replace(owner))
	s.Load(strings.Replace(dependent("child", "owner", ""), "v1, kind: ConfigMap,", "example.com/v1, kind: Gadget,", 1))
	if _, err := garbage.New(s.Host(), garbage.Options{Latency: 20 * time.Millisecond}); err != nil {
		t.Fatal(err)
	}
	s.Engine.Advance(time.Second)
	before := leftByCollector(s)
	s.Delete("CustomResourceDefinition", "gadgets.example.com")
	s.Engine.Advance(time.Minute)
	if after := leftByCollector(s); len(before) != 1 || len(after) != 0 {
		t.Errorf("want the dependent to exist until its owner's CRD is deleted, found %v and then %v", before, after)
	}
}
