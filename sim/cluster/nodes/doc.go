// Package nodes (an implementation detail of vmreplay) fakes the node lifecycle and taint eviction controllers of
// kube-controller-manager. It turns node conditions into taints, marks the pods of an unready node as not ready, and
// evicts pods that do not tolerate a NoExecute taint, immediately or after their tolerationSeconds.
//
// Healthy nodes cost nothing: the fake takes steps only for a node that is not ready, under
// pressure, cordoned or tainted. It does not model heartbeats (a node is ready if its status says
// so) or the per-zone eviction rate limits.
package nodes
