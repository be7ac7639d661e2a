// Package gotest implements vmreplay test, which stands in for go test.
//
// The go command still selects, builds and starts the test binaries and prints their results, so its flags and its output
// need no imitation. Up to three kinds of vmreplay process take part, and share a session folder:
//
//   - Run is the command itself. It starts go test or the user's command, and prints the summary.
//   - Go is what the user's command finds as "go" on its PATH.
//   - Binary takes the place of each simulated test binary, and runs that binary with package suite.
//
// Search and Replay let go test only build the binaries, and run them in the command's own process, as Run does for saved
// findings. A ledger turns the results of package races into the finding.Report of one suite. A SearchOutcome derives the
// text, the report files and the exit code from those reports alone, so Merge gives the same for shards.
//
// The package also implements vmreplay reproduce for the log of a failed test. Choose finds that test in the checkout, and
// Reproduce builds its suite and searches for a schedule under which it fails in the same way.
package gotest
