// Package suite runs an unchanged envtest suite in virtual time.
//
// The test binary is a lockstep program in a child process, where package guest replaces the servers that envtest would
// start. Each envtest.Environment gets a simulated API server and an engine of its own in this process. The verdict is the
// suite's own: Run only records what each test did, and what the simulation may have contributed to a failure.
package suite
