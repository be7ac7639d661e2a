package virthandler

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

// ProcessName is the name of the one process that simulates the virt-handlers of all nodes.
const ProcessName = "virt-handler"

// Default values for Options.
const (
	DefaultLatency  = time.Millisecond
	DefaultPrepare  = 500 * time.Millisecond
	DefaultTransfer = 10 * time.Second // a real live migration typically takes 5 to 120 s
	DefaultStart    = time.Second      // starting a real guest typically takes 1 to 5 s
	DefaultShutdown = time.Second
)

// Launchers is the nodes' view of the pods that domains run in.
type Launchers interface {
	// OnExit registers a function to call when a launcher is stopped.
	OnExit(func(pod *fakekit.Pod, succeeded bool))
	// Exit ends the launcher of a pod, given as "namespace/name".
	Exit(pod string, succeeded bool)
	// Find returns the pod that runs the launcher for the VMI with the given UID on node, or "" if
	// there is none.
	Find(vmi, node string) string
	// Runs reports whether the launcher of a pod, given as "namespace/name", is running.
	Runs(pod string) bool
	// Started notifies a pod's launcher that its domain is running.
	Started(pod string)
}

// Options configures virt-handler.
type Options struct {
	Latency time.Duration `setting:"virt-handler.latency" pace:"true" about:"how long virt-handler takes from an event to its write"`
	Start   time.Duration `setting:"virt-handler.start" about:"how long a domain takes to start"`
	// Shutdown is how long a guest takes to shut down. It is capped by the VMI's grace period.
	Shutdown time.Duration `setting:"virt-handler.shutdown" about:"how long a guest takes to shut down"`
	Prepare  time.Duration `setting:"virt-handler.prepare" about:"how long a migration's target takes to prepare"`
	Transfer time.Duration `setting:"virt-handler.transfer" about:"how long a migration takes to transfer the VM"`
	// Launchers may be nil. In that case a pod does not exit when its domain ends, and a domain
	// does not end when its pod exits.
	Launchers Launchers
}

// A Handler simulates the virt-handlers of all nodes.
type Handler struct {
	*fakekit.Fake
	o     Options
	vmis  *fakekit.View[facts.VMI]
	nodes *fakekit.View[corev1.Node]
	queue *fakekit.Queue
	jobs  map[string]*job // the state of each VMI's migration, by VMI key
	// domains holds the domains that were started or are being stopped, by VMI key.
	domains map[string]*domain
	// finalPhases maps the key of each VMI whose domain has ended to its final phase.
	finalPhases map[string]string
}

// New starts the virt-handlers.
func New(h fakekit.Host, o Options) (*Handler, error) {
	v := &Handler{Fake: fakekit.New(h, ProcessName), o: o, jobs: map[string]*job{}, domains: map[string]*domain{}, finalPhases: map[string]string{}}
	v.queue = v.NewQueue(fakekit.QueueOptions{Kind: facts.KindVMI, Latency: o.Latency}, v.reconcile)
	if o.Launchers != nil {
		o.Launchers.OnExit(v.launcherExited)
	}
	var err error
	v.nodes, err = fakekit.Watch(v.Fake, fakekit.KindNode, apiserver.WatchOptions{}, apiserver.As[corev1.Node], v.nodeChanged)
	if err != nil {
		return nil, err
	}
	v.vmis, err = fakekit.Watch(v.Fake, facts.KindVMI, apiserver.WatchOptions{}, facts.ReadVMI, func(ev fakekit.Event[facts.VMI]) {
		if ev.New == nil {
			v.forget(ev.Key)
			return
		}
		if ev.New.Label(facts.LabelNodeName) != "" || ev.New.Label(facts.LabelTargetNodeName) != "" {
			v.queue.Add(ev.Key) // a VMI without these labels is not on a node yet
		}
	})
	return v, err
}

// devices are the devices that launcher pods request, with the number of each that virt-handler's
// device plugins advertise to the kubelet.
var devices = map[string]any{"devices.kubevirt.io/kvm": "1k", "devices.kubevirt.io/tun": "1k", "devices.kubevirt.io/vhost-net": "1k"}

// nodeChanged advertises the devices of a new node and labels it as able to run VMs, which launcher
// pods select on (kubevirt.md#launcher-pods). A node that already has the label is left as the
// scenario defined it.
func (v *Handler) nodeChanged(ev fakekit.Event[corev1.Node]) {
	if ev.Old != nil || ev.New == nil {
		return
	}
	if _, ok := ev.New.Labels[facts.LabelSchedulable]; ok {
		return
	}
	patch := map[string]any{"metadata": map[string]any{"labels": map[string]any{facts.LabelSchedulable: "true", facts.LabelMachineType: "true"}}}
	node := engine.Ref{Kind: fakekit.KindNode, Name: ev.Key}
	offered := map[string]any{"status": map[string]any{"capacity": devices, "allocatable": devices}}
	v.Run([]fakekit.Write{v.PatchMerge(node, patch, ""), v.PatchMerge(node, offered, fakekit.Status)}, nil)
}

// address returns the address at which a node receives migrations.
func (v *Handler) address(node string) string {
	if n := v.nodes.Get(node); n != nil {
		for _, a := range n.Status.Addresses {
			if a.Type == corev1.NodeInternalIP {
				return a.Address
			}
		}
	}
	return node
}

func (v *Handler) forget(key string) {
	if j := v.jobs[key]; j != nil {
		j.stop()
	}
	if d := v.domains[key]; d != nil {
		d.stop()
	}
	delete(v.jobs, key)
	delete(v.domains, key)
	delete(v.finalPhases, key)
}

// launcherExited handles the exit of a launcher, which also ends its domain.
func (v *Handler) launcherExited(pod *fakekit.Pod, succeeded bool) {
	key := pod.Sibling(facts.InstanceName(pod))
	vmi := v.vmis.Get(key)
	if vmi == nil {
		return
	}
	if j := v.jobs[key]; j != nil && j.target == pod.Ref.Name {
		j.fail(targetLost)
	} else if pod.NodeName == vmi.NodeName && slices.Contains([]string{"", vmi.UID}, facts.InstanceUID(pod)) {
		v.ended(vmi, succeeded)
	}
	v.queue.Add(key)
}
