// Package history generates scenarios from an operator's samples: what a user does with an object, and
// when. It also renders the fixture and the CRD file that those scenarios load.
//
// For example, a Scenario combines the script of an action.History with the operator's installation and the checks, and
// Scenario.YAML renders the file that a search runs. Variations adds such a script to a scenario that a user wrote.
// docs/reference/discovery.md lists the scenarios.
//
// The subfolders hold the rest of this source of cases:
//
//   - values generates values for the fields of an object.
//   - setup gets an operator running from nothing but its repository.
//   - generate searches for histories that break the operator without any fault.
//   - upgrade finds the hazards in the takeover by a new release.
//   - behaviour compares what two revisions do with the same input.
//   - workspace holds the files of a search.
//   - campaign has the tasks that run the generated scenarios, without faults and with them.
//   - pipeline connects all these for a command, and concludes the search.
//   - tasktest tests the tasks with scripted runs.
//
// # The path of a generated history
//
// Suppose that vmreplay try tests an operator that ignores edits of spec.size.
//
//  1. operator/discover finds the program and the sample. history/setup creates the sample, supplies what the operator
//     lacked, and records each addition as a guess.
//  2. A task of history/generate asks for a history that edits several fields. A worker runs it, and an oracle sees that the
//     end state differs from that of a fresh object.
//  3. The task shrinks the history to the edit of spec.size, and reports a Violation.
//  4. search/triage repeats the run, has finding/cause locate the mistake, and merges the findings of one mistake.
//  5. history/workspace saves the scenario, and finding/render prints the finding.
//
// A scenario with given.operator uses only step 1: command/autoproject has history/setup write the scenario that starts the
// operator, and scenario merges it into the user's file.
package history
