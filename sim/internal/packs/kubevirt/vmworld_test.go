package kubevirt_test

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/clustertest"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

// virtualMachine returns a KubeVirt VM with the given run strategy and node selector. "zone:
// nowhere" matches no node.
func virtualMachine(strategy, selector string) string {
	return strings.NewReplacer("STRATEGY", strategy, "SELECTOR", selector).Replace(`
apiVersion: kubevirt.io/v1
kind: VirtualMachine
metadata: {name: vm, namespace: default}
spec:
  runStrategy: STRATEGY
  template:
    metadata: {labels: {app: web}}
    spec:
      nodeSelector: {SELECTOR}
      domain: {cpu: {sockets: 1}, memory: {guest: 1Gi}, devices: {}}
`)
}

// newVMWorld returns a cluster without any VM.
func newVMWorld(t testing.TB, settings map[string]string, schedule ...engine.Fault) *world {
	t.Helper()
	w := &world{Stage: clustertest.New(t, kinds, schedule...)}
	w.Load(twoNodes)
	var err error
	w.cluster, err = startAll(w.Host(), settings)
	if err != nil {
		t.Fatal(err)
	}
	return w
}

// launcher returns the newest launcher pod, or nil.
func (w *world) launcher() map[string]any {
	var newest map[string]any
	for _, o := range w.API.List(fakekit.KindPod, "default") {
		c := o.Content()
		if newest == nil || fakekit.Time(c, "metadata", "creationTimestamp").After(fakekit.Time(newest, "metadata", "creationTimestamp")) {
			newest = c
		}
	}
	return newest
}

// launcherKey returns the key of the newest launcher pod.
func (w *world) launcherKey() string {
	w.T.Helper()
	pod := w.launcher()
	if pod == nil {
		w.T.Fatal("want a launcher pod, found none")
	}
	return "default/" + fakekit.String(pod, "metadata", "name")
}

// request replaces the VM's state change requests, as a client would.
func (w *world) request(requests string) {
	w.T.Helper()
	w.Patch(facts.KindVM, "default/vm", fakekit.Status, "status: {stateChangeRequests: ["+requests+"]}")
}

// place removes the zone from the VM's node selector, so that any node matches.
func (w *world) place() {
	w.T.Helper()
	w.Patch(facts.KindVM, "default/vm", "", "spec: {template: {spec: {nodeSelector: {zone: null}}}}")
}

// uid returns an object's UID, or "" if the object does not exist.
func (w *world) uid(kind, key string) string {
	return fakekit.String(w.Object(kind, key), "metadata", "uid")
}

// A vmScenario is one run of a VM that is created at 1 s.
type vmScenario struct {
	name     string
	settings map[string]string
	machine  string
	do       func(w *world) // runs before the simulation starts
	until    time.Duration  // length of the run; defaults to one minute

	statuses []string // expected printable statuses with their times; not checked if nil
	phases   []string // expected phases of the VMI with their times; not checked if nil
	check    func(t *testing.T, w *world)
}

// runVMScenarios runs each scenario twice and checks that both runs are identical.
func runVMScenarios(t *testing.T, scenarios []vmScenario) {
	t.Helper()
	for _, s := range scenarios {
		t.Run(s.name, func(t *testing.T) {
			w, statuses, phases := s.run(t)
			again, _, _ := s.run(t)
			if a, b := w.Engine.Trace().Hash, again.Engine.Trace().Hash; a != b {
				t.Errorf("want the same trace twice, found the hashes %x and %x", a, b)
			}
			if diff := cmp.Diff(s.statuses, statuses); s.statuses != nil && diff != "" {
				t.Errorf("printable status (-want +found):\n%s", diff)
			}
			if diff := cmp.Diff(s.phases, phases); s.phases != nil && diff != "" {
				t.Errorf("phase of the instance (-want +found):\n%s", diff)
			}
			if s.check != nil {
				s.check(t, w)
			}
			if t.Failed() {
				t.Logf("steps:\n%s", strings.Join(w.Deeds(), "\n"))
			}
		})
	}
}

func (s *vmScenario) run(t *testing.T) (w *world, statuses, phases []string) {
	t.Helper()
	w = newVMWorld(t, s.settings)
	watched := w.Watch(facts.KindVM, "default/vm", "status", "printableStatus")
	instance := w.Watch(facts.KindVMI, "default/vm", "status", "phase")
	w.create(time.Second, s.machine)
	if s.do != nil {
		s.do(w)
	}
	until := s.until
	if until == 0 {
		until = time.Minute
	}
	w.Engine.Advance(until)
	return w, *watched, *instance
}

// equal fails the test if found differs from want.
func equal(t *testing.T, what string, want, found any) {
	t.Helper()
	if diff := cmp.Diff(want, found); diff != "" {
		t.Errorf("%s (-want +found):\n%s", what, diff)
	}
}
