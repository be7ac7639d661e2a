// Package workload generates scenarios from an operator's samples: what a user does with an object, and
// when. It also renders the fixture and the CRD file that those scenarios load.
//
// For example, a Scenario combines the script of a action.History with the operator's installation and the checks, and
// Scenario.YAML renders the file that a search runs. Variations adds such a script to a scenario that a user wrote.
//
// docs/reference/discovery.md lists the scenarios.
package history
