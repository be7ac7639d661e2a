// Package suite runs an unchanged envtest suite in virtual time.
//
// The test binary is a lockstep program in a child process, where package guest replaces the servers that envtest would
// start. Each envtest.Environment gets a simulated API server and an engine of its own in this process. The verdict is the
// suite's own: Run only records what each test did, and what the simulation may have contributed to a failure.
//
// The subfolders are:
//
//   - guest runs inside the test binary. Its subfolder naming gives operations their points, here and on real envtest.
//   - explain says why a test has failed, from a recorded run.
//   - races searches the tests of a suite for schedules that make them fail.
//   - racefile stores the findings of that search, and shows their runs.
//   - plainrun repeats a run without faults for show, debug and --report.
//   - inventory lists the test binaries of a module, and the build tags that they need.
//   - racereport reads the reports of Go's race detector.
//   - testlog reads the failed tests from the log of a CI job.
//   - gotest implements vmreplay test with all of those.
package suite
