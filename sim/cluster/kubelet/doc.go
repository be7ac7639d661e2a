// Package kubelet (an implementation detail of vmreplay) fakes the kubelets of all nodes. It starts the containers of
// bound pods, reports their status, and terminates deleted pods. The kubelet of an unreachable node is silent.
//
// A worker handles one pod's network, deadline and termination. The pod's containers form groups,
// and each group pulls, starts, is probed and restarts independently, as a Behaviour specifies.
//
// If another fake offers an ipam.AddressSource, CNI ADD first waits for the pod's addresses.
//
// For a virtual machine's pod, CNI ADD waits until the network reports that the pod's ports are
// installed on the node. If they never are, the pod never becomes ready. This is the deadlock of a
// live migration whose network is not set up.
//
// The fake writes only the statuses that controllers wait for: why containers are waiting, their
// start, their readiness and their exit. The package imports no other fake. The network and the
// programs in containers are connected through the Network and Programs interfaces.
package kubelet
