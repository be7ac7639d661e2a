// Package kubelet stands for the kubelets of all nodes: it starts the containers
// of bound pods, reports their state, and ends pods that are deleted.
//
// A worker has a pod's network, deadline and end. Its containers are in groups, each of
// which pulls, starts, is probed and starts again by itself, as a Behaviour says.
//
// CNI ADD of a virtual machine's pod waits until the network says that the pod's
// ports are installed on the node. Where they never are, the pod never becomes
// ready: that is the dead-lock of a live migration without network set-up.
//
// Of the statuses of a real kubelet, only those are written that a controller
// waits for: what holds containers up, their start, their readiness, the end. The
// package knows standin and facts; the network and who knows the programs reach it through
// the interfaces below.
package kubelet
