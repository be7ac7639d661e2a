// Package controllers (an implementation detail of vmreplay) runs the real, unmodified controllers of
// kube-controller-manager as programs of a run. To add one, add a line to table.
//
// Each controller is a separate process, so it can be delayed or crashed on its own. It starts when
// the first object appears that needs it. This package, sim/apiserver and the scheduler are the
// ones that import k8s.io/kubernetes, whose Go API can change in every minor release.
package controllers
