// Package verdict decides every exit code of vmreplay.
//
// A command first states what it plans to run, and then records a result for each item:
//
//	record := verdict.NewRecord()
//	record.Plan(items...)
//	record.Set(item, verdict.Passed, "")
//	record.Set(other, verdict.Failed, "the check set-up fails at 21s")
//
// Success has to be proven. An item without a result has not started, a record without items has tested nothing, and the zero
// Code means "no verdict". A command that forgets a case therefore fails, where a list of objections would let it pass.
//
// The headline, the report files and the exit code of a command are views of its Record, so they cannot disagree.
//
// Package main creates one Record for a command, and its exit_code.go takes the code of the greatest result. From least to
// greatest:
//
//   - Passed gives 0.
//   - Unfinished and NotStarted give 3: the item has not run to its end.
//   - Failed gives 1: the item has run and failed, or has not run although the user has demanded that it does.
//   - Unreliable gives 3: the item has hung, was nondeterministic, or has left a damaged record.
//   - Rejected gives 2: bad input has kept the item from running. An error that the command returns is Rejected, and no
//     error carries a code of its own.
//
// An empty record gives 3, unless testsNothing lists the command, as it does list. A command that stands in for another
// program, such as serve, relays that program's code if the record has no objection. replay.Agree adds a failed row to the
// reports for each objection that no run shows.
//
// # Special cases of the commands
//
// Ordinary tests, which run outside the simulation, have the verdict that go test gives their package. vmreplay does
// not see their single tests, so a TestMain that skips m.Run or hides its result passes, as it does with go test. So
// does a -run that matches a test but none of its subtests. --simulate closes those gaps. Packages without tests pass
// too, unless --strict demands a test. Under a wrapped command, the plan consists of the go test calls that start
// before that command ends. The headline counts the test binaries that the command compiles and never starts. They give
// exit code 3 if no test has run at all, or with --strict. --strict fails a command in which no simulated test has
// passed.
//
// Flags in GOFLAGS count like those on the command line. As with go test, the flags -c, -n, -list, -count=0 and
// -ginkgo.dry-run ask for no test. If only GOFLAGS has such a flag, there is no verdict. A suite's TestMain may set a
// filter of its own: the headline then counts the tests that this filter leaves out, and there is no verdict if it
// leaves out all.
//
// A wrapped command that never runs go test has no verdict. Only the go commands that can start no test, such as go
// env, go build and go vet, are exempt, and not with --strict. In try and in a search of scenarios, a scenario that
// fails without any fault is a finding, to which --fail-on applies. --update-baseline accepts the new findings and
// nothing else, so a search that misses --min-coverage or has no verdict still fails.
//
// The scenarios of a folder are its .yaml files, also in subfolders. Subfolders named fixtures, or whose names begin
// with "_" or ".", are set aside. run, its searches and gate warn about a scenario that they pass over for another reason:
// one behind a link to a folder, or with another ending. A copy beside its original, such as a.yaml.orig, gets no
// warning. The same commands warn about a check whose variants name no patch set of the tree. try and diff give neither
// warning, so run vmreplay run --strict beside them.
//
// gate and diff leave out a scenario that does not run the source tree, and say so. That gives exit code 3 if
// --scenarios names the file itself. A folder may also hold the scenarios of other programs. gate calls a patch inert
// only if two of its sets differ by exactly that patch, so a short --variants gives up that check, and the patch is
// listed as "not tested".
//
// A scenario without expect still has the built-in checks, such as no-panic, and passes if those do.
//
// merge compares --date as it was typed, so with the default the shards may run on different days. The report files of
// diff list its scenarios and findings, and only those Go tests that have not passed.
//
// # Shards, reports and replays
//
// Small suites and ordinary packages run whole in one shard. A Go test with its subtests, an Ordered container and the
// saved findings of a package stay in one shard, but TestMain and BeforeSuite run in every shard of a divided suite. A
// wrapped go test -c writes no binary for a package of another shard. A search with --for cannot be sharded. The first
// shard of a search replays the saved findings, and every shard of try repeats the choice of samples.
//
// --report github shows ten errors for each step, and a Markdown report has at most 900 KiB. JUnit shows a probe's
// advice as a skipped case, and GitHub as a notice. The reports of merge have no timelines.
//
// In diff, a test that has not run is bad input if it does not build, and otherwise leaves no verdict, unless it skips
// itself, needs a real cluster, belongs to another module or is left out by --suites. A package that is neither a suite
// nor part of the operator runs only if --suites names it.
//
// At most 32 similar schedules follow a replay, and one that hangs leaves no verdict. If a saved fault no longer
// applies and there is no similar schedule, run --strict and diff --prove fail, unless the fault is optional.
package verdict
