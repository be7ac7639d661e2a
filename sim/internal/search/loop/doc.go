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
package loop
