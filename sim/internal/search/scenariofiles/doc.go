// Package scenariofiles is the source of the cases that are written in scenario files. It decides which runs a command makes, and
// finds the scenario of a saved finding.
//
// A Selection loads scenarios, selects them by controller, variant and label, and builds the source trees that they need.
// The result is a Plan.
//
// An index of findings in the user's cache folder lets a command name a finding by its ID. AddRecord writes to the index, and
// ResolveFinding reads it. A finding that is saved nowhere else has its scenario there too.
//
// The subfolders are:
//
//   - replay runs the scenarios of a Plan as they are written, and turns their results into reports.
//   - explore searches them for faults.
package scenariofiles
