package behaviour

import (
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
)

// Changes is the part of the result of vmreplay diff that is no finding, as JSON has it.
type Changes struct {
	// Base is the hash of the commit that was compared with.
	Base string `json:"base"`
	// Fixed has the findings, or for a tree with a binding the scenarios, that only the base fails.
	Fixed []FixedFailure `json:"fixed"`
	// Differences are in the order in which they were found.
	Differences []ShownDifference `json:"differences"`
}

// NewChanges returns the Changes of a comparison without results.
func NewChanges(base string) Changes {
	return Changes{Base: base, Fixed: []FixedFailure{}, Differences: []ShownDifference{}}
}

// FixedFailure names a failure that a change removes.
type FixedFailure struct {
	ID    string `json:"id,omitempty"`
	Title string `json:"title"`
}

// A ShownDifference is one difference, with the input that shows it.
type ShownDifference struct {
	Input  string `json:"input"`
	Aspect Aspect `json:"aspect"`
	// Object names the object, or for another aspect the call, the key, the check or the action.
	Object string        `json:"object"`
	Field  string        `json:"field,omitempty"`
	Change oracle.Change `json:"change"`
	Before any           `json:"before,omitempty"`
	After  any           `json:"after,omitempty"`
}
