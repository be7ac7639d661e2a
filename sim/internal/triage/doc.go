// Package triage turns failures into findings, so that one mistake in the code is one finding.
//
// Suppose that an operator forgets to record a pod that it has created. A history with a restart ends with two pods, and
// arrives here as a Violation. Later, a search for faults gets two pods after a lost response. For each failure, Triage
//
//  1. has package rootcause diagnose the failure, and derives an ID from the mistake in the code;
//  2. has package doubt decide whether the failure is proven, or may be due to what the simulation lacks;
//  3. merges the failure into Findings, where the second one becomes another way to the first finding;
//  4. applies the baseline, which accepts a finding if it lists any of the finding's failures;
//  5. saves a new finding as a regression test, unless it is doubtful, and announces it.
//
// The hazards of an upgrade and the failures of the project's own files are merged into the same Findings.
package triage
