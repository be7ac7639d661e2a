// Package execute makes one run of a test binary, in virtual time.
//
// The test binary is a program of the agent in a child process, where package testbinary replaces the servers that envtest would
// start. A driver in this process passes each message of the binary to its cluster. The verdict is the suite's own: Run only
// records what each test did, and what the simulation may have contributed to a failure.
//
//   - environment is the simulated cluster of one envtest.Environment.
//   - recorder carries out a suite.FaultPlan: it records the operations of each test, and chooses their faults.
//   - listeners tells whether the real machine listens at an address that the suite was refused.
//   - probing takes the steps of a probe.
//   - requestlog logs the requests of an environment, for the comparison with a real server.
package execute
