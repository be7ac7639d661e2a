// Package loop is the one search loop. It owns the queue of runs, the workers, the budgets and the deadline.
//
// A search is a set of tasks. A task is straight-line code that asks for runs and waits for their results. This one
// runs some histories of a sample, and reports those that break a check:
//
//	func runHistories(t *loop.T, cases iter.Seq[loop.Case]) {
//		for c, r := range t.Each(cases) {
//			if r.Red() {
//				t.Report(loop.Violation{Case: c, Run: r.Result, Check: r.Failed()[0]})
//			}
//		}
//	}
//
// One task executes at a time, so tasks share state without locks. The loop hands over one result at a time, in an
// order that depends only on earlier results: each Class of tasks gets its share of the cost, and within a class the
// lowest Order goes first. Idle workers meanwhile run the cases that will probably be due next. The number of workers
// therefore changes the speed of a search, and never its findings.
//
// Loop.Do is the whole loop. Package looptest has a ScriptedWorld, whose runs are scripted.
//
// A World is what a run starts from: a built operator with its installation, a sample and its guesses. A Case adds a
// history, a schedule and a seed. A case that equals a recent one reuses its result, unless it confirms or diagnoses a
// failure. A CaseResult has the trace, the checks and the code that ran, and a Violation is a check that fails, with the
// smallest case that shows it.
//
// Every search for faults in a scenario goes through faults.Drive, and every finding comes from finding.New. The IDs come
// from finding/ids, which must not change. Test the order of work in history/tasktest, whose runs are scripted, and not with
// a whole search.
package loop
