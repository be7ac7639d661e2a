// Package nodes fakes the node lifecycle and taint eviction controllers of kube-controller-manager. It turns node conditions
// into taints, marks the pods of an unready node as not ready, and evicts pods that do not tolerate a NoExecute taint,
// immediately or after their tolerationSeconds.
//
// Healthy nodes cost nothing: the fake takes steps only for a node that is not ready, under
// pressure, cordoned or tainted. It does not model heartbeats (a node is ready if its status says
// so) or the per-zone eviction rate limits.
//
// # Lost nodes
//
// A node is lost while its Ready condition is Unknown. As in a network partition, its containers keep running, but its
// kubelet neither sees nor reports changes:
//
//  1. The node gets the unreachable taints, and its pods become unready and leave their endpoints.
//  2. After their tolerationSeconds, 300 by default, the pods are deleted. They stay Terminating, so a ReplicaSet
//     replaces them and a StatefulSet does not.
//  3. The pods are removed by a forced deletion, by pod garbage collection, or by the kubelet when the node is ready
//     again.
//
// The event loseNode silences the kubelet 50 s before the condition changes, which is the default of
// --node-monitor-grace-period.
package nodes
