// Package launch is the first stage of vmreplay test: it chooses the packages, and runs go test or the user's command.
//
// The go command still selects, builds and starts the test binaries and prints their results, so its flags and its output
// need no imitation. RunTests lets those binaries run, and Build only keeps them for a search or a replay. Go is what the
// user's command finds as "go" on its PATH.
//
//   - goargs reads the arguments of go test.
//   - packages sorts packages into suites and ordinary tests, and finds those that a command leaves out.
//   - session is the folder in which the processes of one command leave their records.
//   - child starts and stops the processes.
//   - moduletest writes the small modules that the tests of this stage need.
package launch
