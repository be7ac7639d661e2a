// Package emulation makes Kubernetes' libraries behave as in an earlier release, with their own versioned feature gates
// and compatibility version.
//
// Kubernetes keeps both in global variables, but one vmreplay process runs suites of several versions and scenarios at
// the same time. This package therefore replaces the variables with values that answer for the calling goroutine. A
// goroutine has the newest release unless it, or the goroutine that started it, has called Release.Enter. No run waits
// for another, and no run sees the gates of another.
//
// A cache that outlives a run needs Current in its key if Kubernetes' code computes its values.
//
// # What follows the version
//
// Feature gates follow the version, also those of Kubernetes' controllers under --fakes. So do the served kinds, the
// default roles, admission, the CEL of CRDs, policies and webhooks, and /version. For example, MutatingAdmissionPolicy
// is served from 1.36 on, and a rule with sort() is refused before 1.35.
//
// What Kubernetes has changed without a gate stays as in 1.37. For example, a StatefulSet's claim template without
// accessModes is refused, OpenAPI lists newer fields, csinodes/status is served, and nodes report a kubelet of 1.37.
// The scheduler and the kubelet do not change.
package emulation
