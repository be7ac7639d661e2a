package kubevirt_test

import (
	"encoding/json"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/cluster"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/clustertest"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
	"github.com/vmreplay/vmreplay/sim/internal/packs/ovn"
	"github.com/vmreplay/vmreplay/sim/internal/packs/ovn/northbound"
)

// twoNodes and machine define a cluster in which a VM runs on node-a.
const twoNodes = `
apiVersion: v1
kind: Node
metadata: {name: node-a, labels: {kubernetes.io/hostname: node-a, kubevirt.io/schedulable: "true"}}
status: {allocatable: {cpu: "16", memory: 64Gi, pods: "110"}, addresses: [{type: InternalIP, address: 192.0.2.1}]}
---
apiVersion: v1
kind: Node
metadata: {name: node-b, labels: {kubernetes.io/hostname: node-b, kubevirt.io/schedulable: "true"}}
status: {allocatable: {cpu: "16", memory: 64Gi, pods: "110"}, addresses: [{type: InternalIP, address: 192.0.2.2}]}
`

const machine = `
apiVersion: kubevirt.io/v1
kind: VirtualMachineInstance
metadata: {name: vm, namespace: default, uid: vmi-1, labels: {kubevirt.io/nodeName: node-a, app: web}}
spec: {domain: {devices: {}, resources: {requests: {memory: 1Gi}}}}
status: {phase: Running, nodeName: node-a, activePods: {pod-source: node-a}}
---
apiVersion: v1
kind: Pod
metadata:
  name: source
  namespace: default
  uid: pod-source
  labels: {kubevirt.io: virt-launcher, kubevirt.io/created-by: vmi-1, vm.kubevirt.io/name: vm}
  annotations: {kubevirt.io/domain: vm}
  ownerReferences: [{apiVersion: kubevirt.io/v1, kind: VirtualMachineInstance, name: vm, uid: vmi-1, controller: true}]
spec:
  nodeName: node-a
  restartPolicy: Never
  containers: [{name: compute, image: launcher:v1, resources: {requests: {cpu: "1", memory: 1Gi}}}]
status:
  phase: Running
  containerStatuses: [{name: compute, image: launcher:v1, imageID: "", ready: true, restartCount: 0, state: {running: {startedAt: "2029-12-31T23:00:00Z"}}}]
---
apiVersion: ovn.vmreplay/v1
kind: LogicalSwitchPort
metadata: {name: vm.default}
externalIDs: {pod: default/vm}
chassis: node-a
`

const migration = `
apiVersion: kubevirt.io/v1
kind: VirtualMachineInstanceMigration
metadata: {name: migration, namespace: default}
spec: {vmiName: vm}
`

const (
	theVMI       = "default/vm"
	theMigration = "default/migration"
	thePort      = "vm.default"
)

var kinds = append(kubevirt.Pack().Kinds, northbound.Resource())

// startAll starts all fake components of a cluster with KubeVirt and OVN.
func startAll(host fakekit.Host, settings map[string]string) (*cluster.Cluster, error) {
	all := slices.Concat(cluster.Fakes(), kubevirt.Pack().Fakes, ovn.Pack().Fakes)
	return cluster.New(host, all, cluster.Names(all), settings)
}

// A world is a simulated cluster with all fake components.
type world struct {
	*clustertest.Stage
	cluster *cluster.Cluster
}

func newWorld(t testing.TB, settings map[string]string, schedule ...engine.Fault) *world {
	t.Helper()
	w := &world{Stage: clustertest.New(t, kinds, schedule...)}
	w.Load(twoNodes + "---" + machine)
	var err error
	w.cluster, err = startAll(w.Host(), settings)
	if err != nil {
		t.Fatal(err)
	}
	return w
}

// create creates an object at the given time.
func (w *world) create(at time.Duration, doc string) {
	w.At(at, "create", func() {
		if _, err := w.API.Create(clustertest.Content(w.T, doc)); err != nil {
			w.T.Fatal(err)
		}
	})
}

// target returns the migration's target pod, or nil.
func (w *world) target() *apiserver.Object {
	for _, o := range w.API.List(fakekit.KindPod, "default") {
		if fakekit.String(o.Content(), "metadata", "annotations", facts.AnnotationMigrationName) != "" {
			return o
		}
	}
	return nil
}

func (w *world) phase() string {
	return fakekit.String(w.Object(facts.KindMigration, theMigration), "status", "phase")
}

// kubeOVN is a scripted network controller that behaves correctly and retries on errors.
type kubeOVN struct {
	w *world
	*fakekit.Fake
}

func (w *world) startKubeOVN() {
	k := &kubeOVN{w: w, Fake: fakekit.New(w.Host(), "kube-ovn-controller")}
	queue := k.NewQueue(fakekit.QueueOptions{Kind: facts.KindMigration}, k.handle)
	_, err := fakekit.Watch(k.Fake, facts.KindMigration, apiserver.WatchOptions{}, facts.ReadMigration, func(ev fakekit.Event[facts.Migration]) {
		queue.Add(ev.Key)
	})
	if err != nil {
		w.T.Fatal(err)
	}
}

func (k *kubeOVN) handle(string) fakekit.Plan {
	state := fakekit.Map(k.w.Object(facts.KindVMI, theVMI), "status", "migrationState")
	switch k.w.phase() {
	case facts.PhaseScheduling:
		target := k.w.target()
		if target == nil || fakekit.String(target.Content(), "spec", "nodeName") == "" {
			return fakekit.Plan{Err: errors.New("target node is not known yet")}
		}
		return k.call(northbound.OpSetMigrateOptions, thePort, "node-a", fakekit.String(target.Content(), "spec", "nodeName"))
	case facts.PhaseSucceeded:
		return k.call(northbound.OpResetMigrateOptions, thePort, fakekit.String(state, "targetNode"))
	case facts.PhaseFailed:
		return k.call(northbound.OpResetMigrateOptions, thePort, "node-a")
	}
	return fakekit.Plan{}
}

func (k *kubeOVN) call(op string, args ...string) fakekit.Plan {
	_, err := northbound.NewDB(k.w.API).Call(op, args)
	return fakekit.Plan{Err: err}
}

// port returns the VM's port as OpList reports it.
func (w *world) port() northbound.Row {
	w.T.Helper()
	answer, err := northbound.NewDB(w.API).Call(northbound.OpList, []string{"pod=" + theVMI})
	if err != nil {
		w.T.Fatal(err)
	}
	var rows []northbound.Row
	if err := json.Unmarshal(answer, &rows); err != nil || len(rows) != 1 {
		w.T.Fatalf("want one row as JSON, found %s (%v)", answer, err)
	}
	return rows[0]
}
