// Package test implements vmreplay test, which stands in for go test.
//
// The go command still selects, builds and starts the test binaries and prints their results, so its flags and its output
// need no imitation. Up to three kinds of vmreplay process take part, and share a session folder:
//
//   - Run is the command itself. It starts go test or the user's command, and prints the summary.
//   - Go is what the user's command finds as "go" on its PATH.
//   - Binary takes the place of each test binary that links envtest, and runs that binary with package suite.
package test
