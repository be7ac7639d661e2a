package verdict

import "strings"

// A Kind says what type of work an item is.
type Kind string

// The kinds of items.
const (
	// Test is a Go test, a spec, or a node of Ginkgo's set-up.
	Test Kind = "test"
	// Package is the test binary of a package, apart from its tests.
	Package Kind = "package"
	// Command is a go test command, or a command of the user that starts such commands.
	Command Kind = "command"
	// Scenario is the run of a scenario under one variant.
	Scenario Kind = "scenario"
	// Search is the search of one scenario or suite.
	Search Kind = "search"
	// Finding is a finding of a search, or the replay of a saved one.
	Finding Kind = "finding"
	// Requirement is a condition on the command as a whole, such as --strict or --min-coverage.
	Requirement Kind = "requirement"
)

// An Item is one piece of planned work. Equal items are the same work.
type Item struct {
	Kind Kind
	// Group is the package or file to which the item belongs, or "".
	Group string
	Name  string
	// Setup holds everything else on which the result depends, such as the variant of a scenario, or the build flags and the
	// arguments of a test.
	Setup string
}

// String names the item for people. It leaves out the Setup, which may be long.
func (i Item) String() string { return strings.TrimSpace(i.Group + " " + i.Name) }
