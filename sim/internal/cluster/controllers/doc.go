// Package controllers runs the real, unmodified controllers of kube-controller-manager as programs of a run. To add one, add
// a line to table.
//
// Each controller is a separate process, so it can be delayed or crashed on its own. It starts when
// the first object appears that needs it. This package, sim/internal/cluster/apiserver and the scheduler are the
// ones that import k8s.io/kubernetes, whose Go API can change in every minor release.
//
// # Rates and order
//
// Kubernetes' controllers and the garbage collector send at most 20 requests a second each, in bursts of 30, as in
// kube-controller-manager. The scheduler, the kubelet, the fakes of packs, the built-in models and the generated
// bindings have no such limit. Another replica becomes leader 15 to 20 s after the leader stops.
//
// A rolling update of a DaemonSet replaces pods in an order that the seed decides. In a real cluster, the order is
// random.
package controllers
