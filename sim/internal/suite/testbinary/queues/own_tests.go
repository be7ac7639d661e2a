package queues

import "runtime/debug"

// testsAQueue reports whether the binary has the tests of a package whose queues the hooks would wrap. Those tests convert
// a new queue to its unexported type, which would panic for a wrapper.
func testsAQueue() bool {
	info, isKnown := debug.ReadBuildInfo()
	if !isKnown {
		return false
	}
	return info.Path == "k8s.io/client-go/util/workqueue.test" || info.Path == "sigs.k8s.io/controller-runtime/pkg/controller/priorityqueue.test"
}
