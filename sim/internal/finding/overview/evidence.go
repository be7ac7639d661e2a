package overview

import "github.com/vmreplay/vmreplay/sim/internal/engine"

// PageEvidence is what the page needs, besides the timeline, to explain a run.
type PageEvidence struct {
	// Operators are the processes under test.
	Operators []string
	// FromSource reports that one of them is built from a source tree, and so can run under a debugger.
	FromSource bool
	Failures   []PageFailure

	objects *PageObjects
}

// A PageFailure is a check that fails.
type PageFailure struct {
	Check string
	// After is the step that violated the check. It is zero unless the check is evaluated after each step.
	After       engine.Point
	Differences []PageDifference
	// Script shows the failure with kubectl. It is empty if no script can.
	Script string
}

// A PageDifference is an object or a field that is not as expected.
type PageDifference struct {
	Object engine.Ref
	// Field is a path such as status.phase, or "" for the whole object.
	Field           string
	Expected, Found Value
}

// A Value is one side of a difference. Both of its fields are zero for something that is absent.
type Value struct {
	// JSON is the content of the field or the object, if it is known.
	JSON any
	// State describes the object in words otherwise, such as "exists".
	State string
}
