// Package findings makes findings, merges those of one mistake, and holds the reports that list them. Package
// sim/search exposes its types, so an exported field or method of Finding or Report is released API. What only
// vmreplay needs is therefore a function.
//
// Suppose that an operator forgets to record a pod that it has created. A history with a restart ends with two pods,
// and so does a schedule that loses a response.
//
//  1. The task that has seen a failure gathers Evidence, and New turns that into a Finding. No other code makes one.
//  2. A Set merges the second finding into the first, because both have the ID of the same mistake. The finding then
//     lists the second as another Way to the bug.
//  3. A Report holds the findings of one scenario. Report.Compare applies a baseline, Merge joins the reports of
//     shards, and Report.View passes a finding to package finding, which renders it.
//
// Package baseline updates the file of accepted findings.
package finding
