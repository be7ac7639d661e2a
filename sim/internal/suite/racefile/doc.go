// Package racefile stores the findings of suites, and shows their runs.
//
// Each finding is a small YAML file that is the same on every machine. A search puts it into the user's cache, so that
// commands accept its ID, and on request into the package's testdata.
//
// The manual describes the fields of a file, apart from those below observed:
//
//   - rule, object, title and fix: the rule that a probe has seen broken, the kind of the object that shows it, the title of
//     the finding, and what to change.
//   - dataRace: the two accesses of a data race, the later one first. Each has access (read or write), its line in site, the
//     module's lines in stack, and the lines that started its goroutine in created.
//   - waits: who waits for whom in a deadlock.
//   - timeout: whether the failure needs an operation that is slower than the test's limit.
//   - outsideTests: whether the failure is that of the set-up, the clean-up or the process, while all tests pass.
//   - advice: "hot loop", "no back-off", "recovered panic" or "crash".
//   - otherSpecs: a digest of the name of each other spec.
//   - unfinished and searchSeed: what --replay needs to finish an analysis.
//
// Replay runs the schedule of a race. Its View turns the run into the timeline, the objects, the record and the result
// that the writers of sim/internal/finding/report render.
package racefile
