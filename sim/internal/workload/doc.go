// Package workload generates scenarios from an operator's samples: what a user does with an object, and
// when. It also renders the fixture and the CRD file that those scenarios load.
//
// For example, Sequence(Edit{changes}, Delete{}) is the History in which the user creates an object, edits
// it after the operator has converged, and then deletes it. History.Script translates the actions into
// timeline events for a Target, with one sentence for each action. A Scenario combines that script with the
// operator's installation and the checks, and Scenario.YAML renders the file that a search runs.
//
// docs/reference/discovery.md lists the scenarios.
package workload
