// Package finding makes findings, merges those of one mistake, and holds the reports that list them and the baseline that
// accepts some of them for now.
//
// Suppose that an operator forgets to record a pod that it has created. A history with a restart ends with two pods,
// and so does a schedule that loses a response.
//
//  1. The task that has seen a failure gathers Evidence, and New turns that into a Finding. No other code makes one.
//  2. A Set merges the second finding into the first, because both have the ID of the same mistake. The finding then
//     lists the second as a Variant.
//  3. A Report holds the findings of one scenario. Report.Compare applies a baseline, Merge joins the reports of
//     shards, and Report.View passes a finding to package render.
//  4. UpdateBaseline writes the new findings of a whole command to the baseline file, and removes those that are gone.
//
// The subfolders supply the parts of a finding, and present it:
//
//   - cause compares the failing run with a passing one, and finds the mistake in the code.
//   - contrast finds where a failing run parts from one that passes with another variant or patch set.
//   - ids computes the IDs of findings, and is frozen.
//   - narrate describes the failing run in the words of the operator's author.
//   - consequence finds out how long a failure lasts, and ranks it by what it does to the operator's users.
//   - render writes findings, notices and questions for a terminal, and findings also as Markdown and as SARIF.
//   - overview holds what the HTML page shows of a search, and the limit of GitHub's annotations.
//   - objectlog says which objects a run has at a step and who wrote them, for vmreplay show and for the page.
//   - backport groups the scenarios that stay red in a gate by known bug.
//   - export writes a finding as a test that needs no vmreplay.
//   - report formats the results of runs: as tables, timelines, JUnit and the HTML page.
package finding
