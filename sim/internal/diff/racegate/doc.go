// Package racegate implements vmreplay test --base: a search that fails only for the races that a change adds.
//
// # Which tests are searched
//
// A suite reaches the change if it links a package with changed code, or may read a changed file. That is decided from go list,
// before any build, so a change of documents passes within seconds. Only a wrapped command has to build its suites first.
//
// Within such a suite, the search takes each edited test, and each test that enters a changed function in a run without faults.
// Whatever that run cannot attribute selects all tests: a changed set-up, data file, dependency or generated file, and a changed
// function that no test enters, because a fault may lead there.
//
// # Whether a finding is new
//
// The base is built only for a finding, if possible through an overlay on the working tree. It gets the finding's schedule, then similar schedules, and then a short search of the
// finding's test. A failure there counts only if it is the same race, because one test may have an old and a new one.
//
// If the base's own tests lack the race, the base's code runs with the tests of the working tree. A race that shows there is old,
// and fails the change only if its test can fail without an injected error. A new test often needs the new code. The base's own
// tests then get that test's injected error, wherever they make the same request from the same lines.
//
// The search takes most failures of an assertion for repeats of the first race there. So if all races are old, the base also gets
// the schedule of each such failure, with and without the faults of the known races. A failure that the base lacks is analysed, and
// its race is judged like any other. That also finds the new or edited test that an old race makes flaky. A test that takes the
// place of a removed one is not new.
package racegate
