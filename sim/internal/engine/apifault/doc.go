// Package apifault defines what a fault does to the Kubernetes API, whether the server is simulated or real: the text of
// its point, the response to a refused request, the concurrent write in etcd, and the frames of a watch that it can delay.
//
// The callers only decide when these things happen. The engine grants one step at a time, also on the real servers of
// package realtime. Package inject runs in a test binary on real envtest, and leaves the requests of a suite parallel.
//
// Test binaries get a copy of this package, so it may import only the standard library of Go 1.25.
package apifault
