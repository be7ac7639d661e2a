package kubelet

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/apiserver"
	"github.com/vmreplay/vmreplay/sim/cluster/latency"
	"github.com/vmreplay/vmreplay/sim/cluster/standin"
)

// ProcessName is the process of the kubelets; one stands for all nodes.
const ProcessName = "kubelet"

// A Network installs the ports of pods on nodes.
type Network interface {
	// PortsOf are the ports of a pod.
	PortsOf(pod *standin.Pod) []string
	// Plug and Unplug add and remove a port's interface on a node.
	Plug(port, node string)
	Unplug(port, node string)
	// Installed tells whether traffic of the port reaches the node.
	Installed(port, node string) bool
	// OnChange registers a function to call when Installed may have changed.
	OnChange(func())
}

// Programs are what runs in containers, for who knows more of it than the kubelet.
type Programs interface {
	// Started is called when the kubelet has started the containers of a pod.
	Started(pod *standin.Pod)
	// Exited is called when the containers of a pod are stopped by the kubelet, or
	// vanish with a pod that was deleted by force: before any of it reaches the API.
	Exited(pod *standin.Pod, succeeded bool)
}

// Options are what may be set of the kubelet.
type Options struct {
	StartLatency time.Duration `setting:"kubelet.startLatency" about:"how long a kubelet takes from a pod's network to its running containers"`
	// StopLatency is cut short by the pod's grace period.
	StopLatency time.Duration `setting:"kubelet.stopLatency" about:"how long containers take to end after SIGTERM"`
	JobLatency  time.Duration `setting:"kubelet.jobLatency" about:"how long the containers of a Job's pod run until they end well"`
	// Network is what CNI ADD waits for; with nil it succeeds at once.
	Network Network
	// Pods are what the containers of some pods do; of each thing, the first that says it counts.
	Pods []Behaviour
}

// StandIn is the kubelets, for stories.
var StandIn = Of(nil)

// Of is the kubelets of a story that says what some containers do. CNI ADD waits for the
// Network that another stand-in offers.
func Of(pods []Behaviour) standin.Definition {
	return standin.Define(standin.Definition{Name: "kubelet", Process: ProcessName, Stage: standin.Node},
		Options{StartLatency: latency.PodStart, StopLatency: latency.PodStop, JobLatency: time.Second, Pods: pods},
		func(s *standin.Site, o Options) (standin.Process, error) {
			o.Network = standin.Offered[Network](s)
			k, err := New(s.Host, o)
			s.Offer(k)
			return k, err
		},
	)
}

// A Kubelet is the running kubelets.
type Kubelet struct {
	*standin.StandIn
	o        Options
	pods     *standin.View[standin.Pod]
	workers  map[string]*worker // by the pod's key
	programs Programs           // nil if nobody knows more of them
	images   map[nodeImage]bool // what the nodes have pulled
	hostIPs  map[string]string  // by node
	// addresses is how many pods have got one so far.
	addresses uint16
}

// New starts the kubelets.
func New(h standin.Host, o Options) (*Kubelet, error) {
	k := &Kubelet{StandIn: standin.New(h, ProcessName), o: o, workers: map[string]*worker{}, images: map[nodeImage]bool{}, hostIPs: map[string]string{}}
	if o.Network == nil {
		k.o.Network = noNetwork{}
	}
	k.o.Network.OnChange(k.networkChanged)
	err := h.Follow(standin.KindNode, k.nodeChanged)
	if err != nil {
		return nil, err
	}
	k.pods, err = standin.Watch(k.StandIn, standin.KindPod, apiserver.WatchOptions{}, standin.ReadPod, k.podChanged)
	return k, err
}

// open is a network without ports.
type noNetwork struct{}

func (noNetwork) PortsOf(*standin.Pod) []string { return nil }
func (noNetwork) Plug(string, string)           {}
func (noNetwork) Unplug(string, string)         {}
func (noNetwork) Installed(string, string) bool { return true }
func (noNetwork) OnChange(func())               {}

// Tell has programs hear of the pods from now on, in place of who did before.
func (k *Kubelet) Tell(programs Programs) { k.programs = programs }

func (k *Kubelet) podChanged(ev standin.Event[standin.Pod]) {
	if w := k.workers[ev.Key]; w != nil && (ev.New == nil || ev.New.UID != w.pod.UID) {
		w.podRemoved()
		delete(k.workers, ev.Key)
	}
	if ev.New == nil || ev.New.NodeName == "" {
		return
	}
	w := k.workers[ev.Key]
	if w == nil {
		w = &worker{k: k}
		k.workers[ev.Key] = w
	}
	w.update(ev.New)
}

// Find is the pod, as "namespace/name", that runs on a node and that is wanted; ""
// if there is none.
func (k *Kubelet) Find(node string, wanted func(*standin.Pod) bool) string {
	found := ""
	for key, w := range k.workers { // the least key does not depend on the order
		if !w.runs() || w.pod.NodeName != node || !wanted(w.pod) {
			continue
		}
		if found == "" || key < found {
			found = key
		}
	}
	return found
}

// Runs says whether the containers of a pod, given as "namespace/name", run.
func (k *Kubelet) Runs(pod string) bool {
	w := k.workers[pod]
	return w != nil && w.runs()
}

// Wait has the program in a running pod, given as "namespace/name", wait: over is
// called after delay, unless the containers end or EndWait is called before. A
// program waits for one thing at a time.
func (k *Kubelet) Wait(pod, detail string, delay time.Duration, over func()) {
	w := k.workers[pod]
	w.waiting = k.Timer(w.pod.Ref, detail, delay, func() {
		w.waiting = nil
		over()
	})
}

// EndWait ends what the program in a pod waits for, if it does.
func (k *Kubelet) EndWait(pod string) {
	if w := k.workers[pod]; w != nil {
		w.endWait()
	}
}

// networkChanged lets the pods that wait for their network look again.
func (k *Kubelet) networkChanged() {
	keys := make([]string, 0, len(k.workers))
	for key := range k.workers {
		keys = append(keys, key)
	}
	slices.Sort(keys)
	for _, key := range keys {
		k.workers[key].networkChanged()
	}
}

// Exit ends the containers of a running pod, given as "namespace/name", from
// inside: the kubelet notices at its next look at the node's containers.
func (k *Kubelet) Exit(pod string, succeeded bool) {
	if !k.Runs(pod) {
		return
	}
	for _, g := range k.workers[pod].groups {
		if g.role() == regular && g.stage == running {
			g.exit(map[bool]int{true: 0, false: 1}[succeeded])
		}
	}
}
