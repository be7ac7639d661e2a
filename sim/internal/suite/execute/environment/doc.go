// Package environment simulates the cluster of one envtest.Environment: an API server with an engine of its own, the
// latencies of real envtest, the calls of the suite's webhooks, and the fakes that the user has asked for.
package environment
