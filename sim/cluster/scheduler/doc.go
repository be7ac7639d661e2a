// Package scheduler stands for kube-scheduler: it binds pods to nodes, and keeps what it
// could not place until an event may help. Which node suits a pod, and which event
// helps, is decided by the plugins of kube-scheduler itself: those of cordons, taints,
// node affinity, resource requests, volumes for one pod, topology spread and pod (anti-)affinity.
//
// It scores nothing: of the nodes that fit, the first by name is taken. It preempts
// nobody. The package knows standin; it knows no other stand-in.
package scheduler
