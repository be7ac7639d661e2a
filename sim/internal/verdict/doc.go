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
package verdict
