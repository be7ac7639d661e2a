package kubevirt_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/clustertest"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/virthandler"
)

// launchers is a fake Launchers that records exits and lets a test trigger one.
type launchers struct {
	now    func() time.Duration
	exits  []string
	onExit func(*fakekit.Pod, bool)
	// The field "missing" makes Find fail, "started" records the calls to Started, and "ended"
	// names a launcher that is no longer running.
	missing bool
	started []string
	ended   string
}

func (l *launchers) OnExit(f func(*fakekit.Pod, bool)) { l.onExit = f }
func (l *launchers) Exit(pod string, succeeded bool) {
	l.exits = append(l.exits, fmt.Sprintf("%s %s %v", l.now(), pod, succeeded))
}

func (l *launchers) Find(_, node string) string {
	if l.missing {
		return ""
	}
	return "default/launcher-on-" + node
}
func (l *launchers) Runs(pod string) bool { return pod != l.ended }
func (l *launchers) Started(pod string)   { l.started = append(l.started, pod) }

const handlerNodes = `
apiVersion: v1
kind: Node
metadata: {name: node-a, labels: {kubevirt.io/schedulable: "false"}}
---
apiVersion: v1
kind: Node
metadata: {name: node-b}
status: {addresses: [{type: Hostname, address: node-b}, {type: InternalIP, address: 192.0.2.2}]}
`

// handedOff is a VMI immediately after virt-controller handed off its migration.
const handedOff = `
apiVersion: kubevirt.io/v1
kind: VirtualMachineInstance
metadata: {name: vm, namespace: default, uid: vmi-1, labels: {kubevirt.io/nodeName: node-a, kubevirt.io/migrationTargetNodeName: node-b}}
spec: {domain: {devices: {}, memory: {guest: 1536Mi}}}
status:
  phase: Running
  nodeName: node-a
  evacuationNodeName: node-a
  migrationState: {migrationUid: mig-1, sourceNode: node-a, targetNode: node-b, sourcePod: source, targetPod: target}
`

type handlerRun struct {
	*clustertest.Stage
	launchers *launchers
}

func startHandler(t *testing.T, transfer time.Duration, documents string) *handlerRun {
	t.Helper()
	return startHandlerWith(t, virthandler.Options{
		Latency: virthandler.DefaultLatency, Prepare: virthandler.DefaultPrepare, Transfer: transfer,
		Start: virthandler.DefaultStart, Shutdown: virthandler.DefaultShutdown,
	}, documents)
}

func startHandlerWith(t *testing.T, o virthandler.Options, documents string) *handlerRun {
	t.Helper()
	r := &handlerRun{Stage: clustertest.New(t, facts.Kinds())}
	r.launchers = &launchers{now: r.Engine.Elapsed}
	r.Load(handlerNodes + "---" + documents)
	o.Launchers = r.launchers
	if _, err := virthandler.New(r.Host(), o); err != nil {
		t.Fatal(err)
	}
	return r
}

// launcherPod returns a launcher pod of the VM.
func launcherPod(t *testing.T, name, node string) *fakekit.Pod {
	t.Helper()
	s := clustertest.New(t, facts.Kinds())
	s.Load(fmt.Sprintf(`
apiVersion: v1
kind: Pod
metadata: {name: %[1]s, namespace: default, uid: %[1]s, labels: {vm.kubevirt.io/name: vm}}
spec: {restartPolicy: Never, nodeName: %[2]s, containers: [{name: compute, image: launcher}]}
`, name, node))
	return fakekit.ReadPod(s.API.List(fakekit.KindPod, "default")[0])
}

func TestMigration(t *testing.T) {
	abort := func(at time.Duration) func(*testing.T, *handlerRun) {
		return func(_ *testing.T, r *handlerRun) {
			r.At(at, "abort", func() {
				r.Patch(facts.KindVMI, "default/vm", "", "status: {migrationState: {abortRequested: true}}")
			})
		}
	}
	lose := func(at time.Duration, pod, node string, succeeded bool) func(*testing.T, *handlerRun) {
		return func(t *testing.T, r *handlerRun) {
			r.At(at, "exit", func() { r.launchers.onExit(launcherPod(t, pod, node), succeeded) })
		}
	}
	good := map[string]any{"completed": true}
	failed := func(reason string) map[string]any {
		return map[string]any{"completed": true, "failed": true, "failureReason": reason}
	}
	aborted := failed("Live migration aborted by request")
	aborted["abortStatus"], aborted["abortRequested"] = "Succeeded", true
	for _, c := range []struct {
		name     string
		transfer time.Duration
		vmi      string
		do       func(t *testing.T, r *handlerRun)
		node     string
		phase    string
		state    map[string]any // expected migrationState fields: completed, failed, failureReason, abortStatus, abortRequested
		exits    []string
	}{
		// Preparing takes 500 ms and the transfer 10 s, plus one write after each event.
		{name: "succeeds", do: func(*testing.T, *handlerRun) {}, node: "node-b", state: good, exits: []string{"10.518s default/source true"}},
		{name: "aborted while it prepares", do: abort(100 * time.Millisecond), node: "node-a", state: aborted, exits: []string{"104ms default/target false"}},
		{name: "aborted while it transfers", do: abort(5 * time.Second), node: "node-a", state: aborted, exits: []string{"5.004s default/target false"}},
		{name: "aborted too late", do: abort(10509 * time.Millisecond), node: "node-b",
			state: map[string]any{"completed": true, "abortRequested": true}, exits: []string{"10.521s default/source true"}},
		{name: "target launcher lost", do: lose(5*time.Second, "target", "node-b", false), node: "node-a",
			state: failed("the target domain was lost"), exits: []string{"5.002s default/target false"}},
		// If the target exits before it is prepared, virt-controller fails the migration. If it
		// exits in TargetReady, the source fails it.
		{name: "target launcher ended before the hand-off", do: func(_ *testing.T, r *handlerRun) { r.launchers.ended = "default/target" },
			node: "node-a", state: map[string]any{}},
		{name: "target launcher ends while it prepares", do: func(_ *testing.T, r *handlerRun) {
			r.At(100*time.Millisecond, "end", func() { r.launchers.ended = "default/target" })
		}, node: "node-a", state: failed("the target domain was lost"), exits: []string{"509ms default/target false"}},
		{name: "another launcher ended", do: func(_ *testing.T, r *handlerRun) { r.launchers.ended = "default/older" },
			node: "node-b", state: good, exits: []string{"10.518s default/source true"}},
		{name: "source launcher stopped", do: lose(5*time.Second, "source", "node-a", true), node: "node-a", phase: "Succeeded",
			state: failed("the source domain was lost")},
		{name: "source launcher lost", do: lose(5*time.Second, "source", "node-a", false), node: "node-a", phase: "Failed",
			state: failed("the source domain was lost")},
		{name: "an older launcher ends", do: lose(5*time.Second, "older", "node-c", false), node: "node-b", state: good, exits: []string{"10.518s default/source true"}},
		// The guest's memory rounds up to two units of 10⁹ bytes, at 150 s each. The source
		// checks every 400 ms.
		{name: "just in time", transfer: 300 * time.Second, do: func(*testing.T, *handlerRun) {}, node: "node-b", state: good, exits: []string{"5m0.518s default/source true"}},
		{name: "too slow", transfer: 301 * time.Second, do: func(*testing.T, *handlerRun) {}, node: "node-a",
			state: failed("Live migration is not completed after 5m0s and has been aborted"), exits: []string{"5m0.91s default/target false"}},
		{name: "not labelled for a target", vmi: strings.Replace(handedOff, ", kubevirt.io/migrationTargetNodeName: node-b", "", 1),
			do: func(*testing.T, *handlerRun) {}, node: "node-a", state: map[string]any{}},
		{name: "instance ends", do: func(_ *testing.T, r *handlerRun) {
			r.At(5*time.Second, "end", func() { r.Patch(facts.KindVMI, "default/vm", "", "status: {phase: Failed}") })
		}, node: "node-a", phase: "Failed", state: map[string]any{}},
		{name: "instance vanishes", do: func(_ *testing.T, r *handlerRun) {
			r.At(5*time.Second, "delete", func() { r.Delete(facts.KindVMI, "default/vm") })
		}},
		{name: "no migration", vmi: "\napiVersion: kubevirt.io/v1\nkind: VirtualMachineInstance\nmetadata: {name: vm, namespace: default}\nspec: {domain: {devices: {}}}\nstatus: {phase: Running, nodeName: node-a}",
			do: func(*testing.T, *handlerRun) {}, node: "node-a", state: map[string]any{}},
	} {
		t.Run(c.name, func(t *testing.T) {
			simulate := func() *handlerRun {
				transfer, vmi := c.transfer, c.vmi
				if transfer == 0 {
					transfer = virthandler.DefaultTransfer
				}
				if vmi == "" {
					vmi = handedOff
				}
				r := startHandler(t, transfer, vmi)
				c.do(t, r)
				r.Engine.Advance(10 * time.Minute)
				return r
			}
			r := simulate()
			if simulate().Engine.Trace().Hash != r.Engine.Trace().Hash {
				t.Error("want the same trace twice")
			}
			vmi := r.Object(facts.KindVMI, "default/vm")
			if got := fakekit.String(vmi, "status", "nodeName"); got != c.node {
				t.Errorf("want node name %q, found %q", c.node, got)
			}
			if got := fakekit.String(vmi, "status", "phase"); vmi != nil && got != phaseOr(c.phase) {
				t.Errorf("want phase %q, found %q", phaseOr(c.phase), got)
			}
			found := map[string]any{}
			for _, field := range []string{"completed", "failed", "failureReason", "abortStatus", "abortRequested"} {
				if v := fakekit.Field(vmi, "status", "migrationState", field); v != nil {
					found[field] = v
				}
			}
			if c.state == nil {
				c.state = map[string]any{}
			}
			if diff := cmp.Diff(c.state, found); diff != "" {
				t.Errorf("migration state (-want +found):\n%s", diff)
			}
			if diff := cmp.Diff(c.exits, r.launchers.exits); diff != "" {
				t.Errorf("exits (-want +found):\n%s", diff)
			}
		})
	}
}

func phaseOr(phase string) string {
	if phase == "" {
		return facts.PhaseRunning
	}
	return phase
}

// TestFields checks the VMI's fields after a complete migration.
func TestFields(t *testing.T) {
	r := startHandler(t, virthandler.DefaultTransfer, handedOff)
	r.Engine.Advance(time.Minute)
	vmi := r.Object(facts.KindVMI, "default/vm")
	want := map[string]any{
		"migrationUid": "mig-1", "sourceNode": "node-a", "targetNode": "node-b", "sourcePod": "source", "targetPod": "target",
		"targetNodeAddress":              "192.0.2.2",
		"targetDirectMigrationNodePorts": map[string]any{"49152": int64(0)},
		"startTimestamp":                 "2030-01-01T00:00:00Z",
		"targetNodeDomainDetected":       true,
		"targetNodeDomainReadyTimestamp": "2030-01-01T00:00:10Z",
		"endTimestamp":                   "2030-01-01T00:00:10Z",
		"completed":                      true,
	}
	if diff := cmp.Diff(want, fakekit.Map(vmi, "status", "migrationState")); diff != "" {
		t.Errorf("state (-want +found):\n%s", diff)
	}
	if diff := cmp.Diff(map[string]any{"kubevirt.io/nodeName": "node-b"}, fakekit.Map(vmi, "metadata", "labels")); diff != "" {
		t.Errorf("labels (-want +found):\n%s", diff)
	}
	if got := fakekit.String(vmi, "status", "evacuationNodeName"); got != "" {
		t.Errorf("want evacuationNodeName cleared, found %q", got)
	}
}

// TestConflict checks that virt-handler retries when its update of the whole VMI conflicts with
// another write.
func TestConflict(t *testing.T) {
	r := startHandler(t, virthandler.DefaultTransfer, handedOff)
	r.At(503500*time.Microsecond, "touch", func() { r.Patch(facts.KindVMI, "default/vm", "", "metadata: {labels: {a: b}}") })
	r.Engine.Advance(time.Minute)
	if got := r.Deeds("update", "Conflict"); len(got) != 1 {
		t.Errorf("want one conflict, found %v", got)
	}
	if got := fakekit.String(r.Object(facts.KindVMI, "default/vm"), "status", "nodeName"); got != "node-b" {
		t.Errorf("want the machine on node-b, found %q", got)
	}
}

// TestNodeLabel checks that nodes are labelled as schedulable for VMs, unless they already have the
// label.
func TestNodeLabel(t *testing.T) {
	r := startHandler(t, virthandler.DefaultTransfer, handedOff)
	r.Engine.Advance(time.Second)
	found := map[string]string{}
	for _, n := range []string{"node-a", "node-b"} {
		found[n] = fakekit.String(r.Object(fakekit.KindNode, n), "metadata", "labels", facts.LabelSchedulable)
	}
	if diff := cmp.Diff(map[string]string{"node-a": "false", "node-b": "true"}, found); diff != "" {
		t.Errorf("labels (-want +found):\n%s", diff)
	}
}
