// Package racegate implements vmreplay test --base: a search that fails only for the races that a change adds.
//
// # Which suites are searched
//
// A suite reaches the change if it links changed code, or if its code names the folder of a changed file. For any other file, one
// run without faults shows what the suite reads. Where the base cannot have its own version of an input, such as a generated file
// that git ignores, a race on the base proves nothing.
//
// # Which faults are tried
//
// plan.go tells the search which functions and tests have changed, and who calls those functions. The search compares that with
// its run without faults (planning.ChangeScope), runs the resulting plan, and ends. An unfinished plan has no verdict. ledger.go
// lets the next command continue such a plan, and spare.go uses the time that a finished one leaves.
//
// # Whether a finding is new
//
// The base is built only after a failure, if possible through an overlay on the working tree. Tests are paired by their bodies, so
// a renamed or moved test runs in the package that it came from. The base first repeats each round that has failed, and a failure
// that it shares is not analysed. For any other failure, the base gets the schedule of its finding, then similar schedules, and
// then a short search of the finding's test.
//
// A failure there counts only if it is the same race. Two faults are the same if the change maps their source lines onto each
// other: the line of a request or of a go statement, with its caller. A line that the change removes stands for at most one line
// that it adds, so an edited line keeps its old race, and a second line beside it is new.
//
// If the base's own tests lack a race that needs an injected error, the base's code runs with the tests of the working tree, and a
// race that shows there is old. If those tests need the new code, the base's own tests get the error wherever they make the same
// request from the same lines.
//
// The search takes most failures of an assertion for repeats of the first race there. So until the change fails, each such failure
// runs again without the faults of the known races, and the base gets what remains. A failure that the base lacks is analysed and
// judged like any other. Whatever the deadline leaves uncompared has no verdict.
package racegate
