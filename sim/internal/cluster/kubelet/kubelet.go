package kubelet

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/ipam"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/latency"
)

// ProcessName is the name, in traces and fault schedules, of the single process that represents all
// kubelets.
const ProcessName = "kubelet"

// A Network installs the ports of pods on nodes.
type Network interface {
	// PortsOf returns the ports of a pod.
	PortsOf(pod *fakekit.Pod) []string
	// Plug and Unplug add and remove a port's interface on a node.
	Plug(port, node string)
	Unplug(port, node string)
	// Installed reports whether the port's traffic reaches the node.
	Installed(port, node string) bool
	// OnChange registers a function to call when Installed may have changed.
	OnChange(func())
}

// Programs is implemented by a fake that models the programs inside containers.
type Programs interface {
	// Started is called when the kubelet has started the containers of a pod.
	Started(pod *fakekit.Pod)
	// Exited is called when the kubelet stops a pod's containers, the scenario makes them exit, or the
	// pod is force-deleted, before the change is written to the API.
	Exited(pod *fakekit.Pod, succeeded bool)
}

// Options configure the kubelet.
type Options struct {
	StartLatency time.Duration `setting:"kubelet.startLatency" about:"time from a pod's network setup until its containers run"`
	// StopLatency is how long containers take to exit after SIGTERM. It is cut short by the pod's
	// grace period.
	StopLatency time.Duration `setting:"kubelet.stopLatency" about:"how long containers take to exit after SIGTERM"`
	JobLatency  time.Duration `setting:"kubelet.jobLatency" about:"how long the containers of a Job's pod run before they succeed"`
	PodsFinish  bool          `setting:"kubelet.podsFinish" about:"whether every pod whose restartPolicy is not Always succeeds like a Job's pod"`
	// Network is what CNI ADD waits for; with nil it succeeds at once.
	Network Network
	// Pods describes what the containers of matching pods do. For each field, the first Behaviour
	// that sets it wins.
	Pods []Behaviour
}

// Fake defines the fake kubelet for use in scenarios.
var Fake = Of(nil)

// Of returns the kubelet definition for a scenario with the given Behaviours. CNI ADD waits for the
// Network and the ipam.AddressSource that other fake components have registered with Site.Offer, if any.
func Of(pods []Behaviour) fakekit.Definition {
	return fakekit.Define(fakekit.Definition{Name: "kubelet", Process: ProcessName, Stage: fakekit.Node},
		Options{StartLatency: latency.PodStart, StopLatency: latency.PodStop, JobLatency: time.Second, Pods: pods},
		func(s *fakekit.Site, o Options) (fakekit.Process, error) {
			o.Network = fakekit.Offered[Network](s)
			k, err := New(s.Host, o)
			if err != nil {
				return nil, err
			}
			k.addressSource = fakekit.Offered[ipam.AddressSource](s)
			s.Offer(k)
			return k, nil
		},
	)
}

// A Kubelet is the running fake for the kubelets of all nodes.
type Kubelet struct {
	*fakekit.Fake
	o           Options
	pods        *fakekit.View[fakekit.Pod]
	workers     map[string]*worker    // one worker per pod, by "namespace/name"
	programs    Programs              // notified of container starts and exits; nil until Tell is called
	images      map[nodeImage]bool    // the images that nodes have pulled
	hostIPs     map[string]string     // each node's IP address, by node name
	connections map[string]connection // each node's connection to the API server, by node name
	// addresses counts the pod IPs assigned so far.
	addresses uint16
	// addressSource is nil if the kubelet chooses all pod IPs itself.
	addressSource ipam.AddressSource
}

// New starts the kubelets.
func New(h fakekit.Host, o Options) (*Kubelet, error) {
	k := &Kubelet{Fake: fakekit.New(h, ProcessName), o: o, workers: map[string]*worker{}, images: map[nodeImage]bool{}, hostIPs: map[string]string{},
		connections: map[string]connection{}}
	if o.Network == nil {
		k.o.Network = noNetwork{}
	}
	k.o.Network.OnChange(k.networkChanged)
	err := h.Follow(fakekit.KindNode, k.nodeChanged)
	if err != nil {
		return nil, err
	}
	k.pods, err = fakekit.Watch(k.Fake, fakekit.KindPod, apiserver.WatchOptions{}, fakekit.ReadPod, k.podChanged)
	return k, err
}

// noNetwork is a Network without ports.
type noNetwork struct{}

func (noNetwork) PortsOf(*fakekit.Pod) []string { return nil }
func (noNetwork) Plug(string, string)           {}
func (noNetwork) Unplug(string, string)         {}
func (noNetwork) Installed(string, string) bool { return true }
func (noNetwork) OnChange(func())               {}

// Tell registers programs to be notified of container starts and exits, replacing any earlier
// registration.
func (k *Kubelet) Tell(programs Programs) { k.programs = programs }

func (k *Kubelet) podChanged(ev fakekit.Event[fakekit.Pod]) {
	if w := k.workers[ev.Key]; w != nil && (ev.New == nil || ev.New.UID != w.pod.UID) {
		w.podRemoved()
		delete(k.workers, ev.Key)
	}
	if ev.New != nil && ev.New.NodeName != "" && !k.connections[ev.New.NodeName].offline {
		k.updatePod(ev.New)
	}
}

// updatePod passes a revision of a pod to its worker.
func (k *Kubelet) updatePod(pod *fakekit.Pod) {
	w := k.workers[pod.Key()]
	if w == nil {
		w = &worker{k: k}
		k.workers[pod.Key()] = w
	}
	w.update(pod)
}

// Find returns the "namespace/name" of a running pod on the node for which wanted is true, or "".
func (k *Kubelet) Find(node string, wanted func(*fakekit.Pod) bool) string {
	found := ""
	for key, w := range k.workers { // pick the smallest key, so that map order does not matter
		if !w.runs() || w.pod.NodeName != node || !wanted(w.pod) {
			continue
		}
		if found == "" || key < found {
			found = key
		}
	}
	return found
}

// Runs reports whether the containers of a pod, given as "namespace/name", are running.
func (k *Kubelet) Runs(pod string) bool {
	w := k.workers[pod]
	return w != nil && w.runs()
}

// Wait starts a timer for the program in a running pod, given as "namespace/name". The callback
// "over" is called after delay, unless the containers exit or EndWait is called first. A pod has at
// most one such timer at a time.
func (k *Kubelet) Wait(pod, detail string, delay time.Duration, over func()) {
	w := k.workers[pod]
	w.waiting = k.Timer(w.pod.Ref, detail, delay, func() {
		w.waiting = nil
		over()
	})
}

// EndWait cancels the timer that Wait started, if any.
func (k *Kubelet) EndWait(pod string) {
	if w := k.workers[pod]; w != nil {
		w.endWait()
	}
}

// networkChanged re-checks the pods that wait for their network.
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

// Exit makes the containers of a running pod, given as "namespace/name", exit on their own. The
// kubelet notices at its next relist.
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

// Fail makes the containers of a running pod exit with an error. Unlike Exit, Fail notifies the
// Programs, because they did not cause the exit. It is not for users.
func (k *Kubelet) Fail(pod string) {
	if k.Runs(pod) {
		k.Exit(pod, false)
		k.workers[pod].notifyExit(false)
	}
}
