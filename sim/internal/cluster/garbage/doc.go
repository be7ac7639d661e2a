// Package garbage fakes the garbage collector of kube-controller-manager.
//
// The real collector caches every kind, which would cost over a hundred requests per run, and
// processes dependents in map order. The fake observes writes directly and takes steps only for
// objects that it must write. Each step is a separate decision, so the dependents of one owner can
// be deleted in any order.
//
// The collector follows Kubernetes' pkg/controller/garbagecollector, including foreground deletion. It leaves an object
// alone if an owner's kind is not served, or if the owner is namespaced and the object is not.
package garbage
