// Package ovncni is a fake of Kube-OVN's CNI servers. A pod starts only when the controller has annotated the pod with
// its addresses.
//
// The controller may allocate an address before the pod has a node. The CNI server of the node completes the IP object
// when it sets up the pod. Without that write, a restarted controller would seem to find work that it had missed.
package ovncni

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/implemented"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/ipam"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

// Name is the name of the fake and of its process.
const Name = "kube-ovn-cni"

const (
	ipKind    = "IP"
	nodeLabel = "ovn.kubernetes.io/node-name"
	// byWorkload indexes by the "namespace/name" of a pod, or of the VM whose pods share their addresses.
	byWorkload = "workload"
)

// Fake defines the fake for use in scenarios.
var Fake = fakekit.Define(fakekit.Definition{
	Name: Name, Process: Name, Stage: fakekit.Network,
	Logs: slices.Concat(noAddressLog("default/pod", defaultProvider), noRouteLog("default/pod", defaultProvider)),
}, struct{}{}, start)

var _ = implemented.ByFake(Name)

type address struct {
	ref           engine.Ref
	uid, workload string
}

func readAddress(r engine.Revision) *address {
	c := r.Content()
	return &address{r.Ref(), fakekit.String(c, "metadata", "uid"), fakekit.String(c, "spec", "namespace") + "/" + fakekit.String(c, "spec", "podName")}
}

func workloadOf(p *fakekit.Pod) string {
	return p.Sibling(cmp.Or(facts.InstanceName(p), p.Ref.Name))
}

type servers struct {
	*fakekit.Fake
	pods      *fakekit.View[fakekit.Pod]
	addresses *fakekit.View[address]
	done      map[[2]string]bool // by the UIDs of the pod and the IP, because a pod is set up once
}

func start(site *fakekit.Site, _ struct{}) (_ fakekit.Process, err error) {
	s := &servers{Fake: fakekit.New(site.Host, Name), done: map[[2]string]bool{}}
	s.addresses, err = fakekit.Watch(s.Fake, ipKind, apiserver.WatchOptions{}, readAddress, func(ev fakekit.Event[address]) {
		s.setUp(cmp.Or(ev.New, ev.Old).workload)
	})
	if err != nil {
		return s, nil //nolint:nilerr // without the kind IP, no controller allocates addresses
	}
	s.pods, err = fakekit.Watch(s.Fake, fakekit.KindPod, apiserver.WatchOptions{}, fakekit.ReadPod, func(ev fakekit.Event[fakekit.Pod]) {
		s.setUp(workloadOf(cmp.Or(ev.New, ev.Old)))
	})
	if err != nil {
		return nil, err
	}
	s.addresses.Index(byWorkload, func(a *address) string { return a.workload })
	s.pods.Index(byWorkload, workloadOf)
	site.Offer(ipam.AddressSource(annotatedAddresses{s.API}))
	return s, nil
}

func (s *servers) setUp(workload string) {
	for _, pod := range s.pods.By(byWorkload, workload) {
		if pod.NodeName == "" || pod.Deleting || pod.Phase == corev1.PodSucceeded || pod.Phase == corev1.PodFailed {
			continue
		}
		for _, a := range s.addresses.By(byWorkload, workload) {
			if key := [2]string{pod.UID, a.uid}; !s.done[key] {
				s.done[key] = true
				s.Run([]fakekit.Write{s.setNode(a, pod.NodeName)}, nil)
			}
		}
	}
}

func (s *servers) setNode(a *address, node string) fakekit.Write {
	return s.PatchLive(a.ref, a.uid, "", func(content map[string]any) bool {
		if fakekit.String(content, "spec", "nodeName") == node {
			return false
		}
		fakekit.Set(content, node, "spec", "nodeName")
		fakekit.Set(content, node, "metadata", "labels", nodeLabel)
		return true
	})
}
