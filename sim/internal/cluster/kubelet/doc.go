// Package kubelet fakes the kubelets of all nodes. It starts the containers of bound pods, reports their status, and
// terminates deleted pods. The kubelet of an unreachable node is silent.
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
//
// # Addresses and retries
//
// Init containers, sidecars, probes, readiness gates, image pulls and grace periods follow the real kubelet. Secrets
// and ConfigMaps are seen without delay. A failed volume mount is retried after 0.5 s, doubling up to 122 s, and a
// failed image pull after 10 s, doubling up to five minutes.
//
// Without an ipam.AddressSource, each pod gets an address in 10.244.0.0/16 at once. With one, a new pod stays Pending
// until the source has its addresses, and the trace has the step "CNI ADD found no address" if the source gives up. A
// pod with hostNetwork does not wait. A running initial pod keeps running, and gets the source's addresses as soon
// as they exist if it has no podIP.
//
// # Pod status
//
// A pod's status differs from a real one in these ways:
//
//   - A pod whose containers all start together gets its first status when they run, so it never shows
//     ContainerCreating.
//   - After an image change or a deletion, observedGeneration follows only when the container's state changes. The
//     scheduler does not set that field.
//   - The conditions have another order, and the message about readiness gates is not updated while the pod stays
//     unready. There is no PodResizePending, PodResizeInProgress or AllContainersRestarting.
//   - The kubelet's own addresses are IPv4 only, and a pod with hostNetwork gets a pod IP instead of the node's.
//   - A terminated container has no message, and never the reason OOMKilled or ContainerStatusUnknown.
//   - Image names are not expanded to docker.io/library/..., and every image runs as root by default.
//   - A container's resources is set before the container exists. There is no stopSignal, allocatedResourcesStatus or
//     volumeStatus.
//   - There is no status for ephemeral containers, resource claims or the pod's own resources.
package kubelet
