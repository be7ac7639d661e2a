package races

import "github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"

// ChangedLines are the lines First to Last of a file in the working tree. File is relative to the suite's module, as in a stack.
// If the change has only removed lines, First and Last are the lines around the gap.
type ChangedLines struct {
	File        string
	First, Last int
}

// A Change is what the source code says about the effect of a change on one suite. A search derives the change's plan from it.
type Change struct {
	// Lines holds the changed lines. The faults near them are tried first.
	Lines []ChangedLines
	// Functions holds the changed functions that the suite links.
	Functions []*CalledFunction
	// AffectsAllTests, if set, is a clause that names a changed input of all tests, such as their set-up, a CRD or a dependency.
	AffectsAllTests string
	// IsEdited reports whether the change has added or edited a spec or a top-level Go test.
	IsEdited func(wire.Test) bool
}

// A CalledFunction is a changed function, or a function from which the program can reach a changed one.
type CalledFunction struct {
	Name string
	// Lines spans the whole declaration. It is the zero value for a function that the change has removed.
	Lines   ChangedLines
	Callers []*CalledFunction
}

// A ChangePlanProgress says how far a search has come with the plan of a change. SuiteReport.Trials counts the plan's trials.
type ChangePlanProgress struct {
	// Scope is a clause that says which faults the plan holds, and why.
	Scope string
	// IsComplete reports that the whole plan has run, or in a shard its part of the plan.
	IsComplete bool
	// Dealt counts the rounds that the search has planned so far, including those of other shards and of earlier commands.
	Dealt int
	// TriedEarlier counts the trials that an earlier command has run for the same change.
	TriedEarlier int
}
