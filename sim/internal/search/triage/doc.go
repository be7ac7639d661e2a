// Package triage handles the violations of a search, so that one mistake in the code is reported once.
//
// Suppose that an operator forgets to record a pod that it has created. A history with a restart ends with two pods, and
// arrives at Triage.Report as a loop.Violation. Later, a search for faults gets two pods after a lost response. For each
// failure, Triage
//
//  1. has package cause diagnose the failure, and package finding make a finding with the ID of the mistake;
//  2. has the violation's Judge decide whether the failure may be due to what the simulation lacks;
//  3. asks the command whether to announce, withhold or drop the failure: see Decision;
//  4. adds the failure to a finding.Set, where the second one becomes a variant of the first finding, because it has the
//     same ID or because one change of the code would fix both: see kin.go;
//  5. saves a new finding as a regression test, unless it is doubtful, and announces it.
//
// If a later failure settles the doubt about a finding or raises its rank, the finding keeps its number and takes the evidence of
// that failure. The hazards of an upgrade and the failures of the project's own files join the same Findings.
//
// Before it reports a violation, a task makes the further runs from which triage describes it. Suppose that a history ends
// without a Service. Confirm runs the history twice more, with call stacks and the second time in a fresh process. Examine
// then continues the run for hours, and also restarts the operator, and so finds that only the restart brings the Service back.
//
// # Limits
//
//   - When several fields show the same symptom, try reruns at most 12 histories of a sample to tell their mistakes
//     apart.
//
// # Control runs
//
// A mistake in the code survives small changes of its run, but a coincidence of the simulation does not. Before try
// reports a failure, it therefore repeats the run with another seed, with other latencies and with other generated
// texts. A failure that survives none of the varied runs, or needs one particular text, is doubtful. The fault rewind
// selects a state by its age, so a run with that fault keeps its latencies.
//
// Failures with different IDs are also one finding if one change fixes them all. The finding has the first failure's
// ID, and a baseline may list any of the IDs.
package triage
