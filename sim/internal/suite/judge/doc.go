// Package judge turns the records of a plain vmreplay test into a verdict.Record.
//
// Each go test command, each suite that it has planned, and each test that a binary has announced is an item that needs a
// passing result. A wrapped command may recover from a failure, as gotestsum --rerun-fails does, but only with a later pass
// of the same test with the same build, variables and arguments.
package judge
