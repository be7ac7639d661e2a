// Package podgc fakes the pod garbage collector of kube-controller-manager. Every 20 s it terminates the pods that no kubelet
// will: terminating pods that were never bound or whose node is out of service, and pods whose node has been gone for 40 s.
// Other controllers wait for it when such a pod has a finalizer.
//
// Ticks that would find nothing are skipped. The fake does not model the limit on terminated pods.
// The package imports no other fake.
package podgc
