// Package suite holds the values that the stages of vmreplay test exchange: a BuiltSuite, the Invocation of its binary, its
// FaultPlan, and its SuiteResult. It runs nothing itself.
//
// The subfolders follow the stages. Package gotest calls them for vmreplay test, and package flake for vmreplay reproduce.
//
// Choosing packages and running go test:
//
//   - launch sorts the packages, deals them to shards, builds them, and runs go test or the user's command.
//   - resultcache keeps the results of suites that have passed, for go test's cache.
//   - inventory lists the test binaries of a module, and the build tags that they need.
//
// Making one run:
//
//   - host takes the place of a test binary that go test starts.
//   - execute runs that binary against simulated clusters.
//   - testbinary runs inside the binary. Its subfolder naming gives operations their points, here and on real envtest.
//   - startdate chooses the start of its clock, and realclock checks whether that clock has decided a verdict.
//   - datarace reads the reports of Go's race detector, and samples what the binary spends its time on.
//
// Searching:
//
//   - races has the values of the search for schedules that make tests fail, and its subfolders are the stages of that search.
//   - probes chooses the probes of that search, and judges their runs.
//   - racefile stores the findings of that search, and shows their runs.
//   - findings collects them into reports, and replays the saved ones.
//   - testlog reads the failed tests from the log of a CI job.
//
// Explaining:
//
//   - explain says why a test has failed, from a recorded repetition, and groups the failures that have one cause.
//   - plainrun repeats a run without faults for show, debug and --report.
//
// Judging and printing:
//
//   - judge gives the verdict of a plain run.
//   - shardmerge records each shard of a plain run, and merges those records.
//   - summary prints the results, and console holds the streams.
package suite
