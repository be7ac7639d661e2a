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
package history
