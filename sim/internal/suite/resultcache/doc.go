// Package resultcache keeps the results of suites that have passed, so that go test's cache can answer for them.
//
// The go command decides, because it knows the binary without linking it. It also keeps the output and the coverage profile,
// and obeys go clean -testcache. It cannot see all that a result depends on, so the work is divided:
//
//  1. Before go test, the command locks a Slot for each suite. That removes the slot's result if its ResultKey, which has
//     vmreplay's settings, or one of the suite's files has changed.
//  2. After a run that has passed, the host of the binary calls Save. That stores the result under a new name, and writes
//     the test log for go test. The log names the stored file, and the variables that the suite has read.
//  3. A later go test therefore finds its cached output only while the result of that very run is in the slot. The
//     command then takes the result from the slot.
package resultcache
