// Package host takes the place of a simulated test binary. When go test starts such a binary, package testbinary replaces the
// process with vmreplay. Binary then makes the run with package execute, has its failures explained, and records the result.
package host
