package coverage

import (
	"slices"
)

// A Side is one of the two revisions. It indexes arrays of length 2.
type Side int

// Head is the working tree.
const (
	Base Side = iota
	Head
)

// Sides lists both sides.
var Sides = [2]Side{Base, Head}

// ChangedCode is what a change touches. Its paths are relative to the operator's module, with forward slashes.
//
// A deleted line is a block of the base. A changed constant or template is each block that reads it.
type ChangedCode struct {
	// Modules holds the folder of the module in each revision, and Programs all its packages apart from test code.
	Modules  [2]string
	Programs [2]*Codebase
	// Functions are sorted by position.
	Functions []*ChangedFunction
	// Tests are the changed files of tests and of their helper packages, and the changed files in testdata folders.
	Tests []string
	// Unmapped are the changed files that may affect any function: go.mod, generated or vendored code, and declarations that no
	// function names.
	Unmapped []string
	// Others are the remaining changed files, such as manifests and documentation.
	Others []string
	// Unparsed are the files of either revision that do not parse, and that have changed or may use changed code. Functions
	// lacks their functions.
	Unparsed UnparsedFiles
}

// A ChangedFunction is a function that has changed lines, or that reads a changed constant, variable, field or file.
type ChangedFunction struct {
	// Callable is the version of the working tree, unless the change removes it.
	*Callable
	// Versions has nil for a revision that lacks the function.
	Versions [2]*Callable
	Blocks   []*ChangedBlock
}

// A ChangedBlock is a changed block of statements in one revision. Only the runs of that revision can execute it.
type ChangedBlock struct {
	PatchedBlock
	Side     Side
	Function *ChangedFunction
}

// File returns the path of the block's file.
func (b *ChangedBlock) File() string { return b.Function.Versions[b.Side].File }

// MayReach reports whether a case may execute a changed block, given the blocks of its run on the working tree. Only the base
// can tell whether the case executes deleted lines, so for those it is enough to enter their function.
func (c *ChangedCode) MayReach(head []uint64) bool {
	ran := BlockSet{}
	ran.Add(head)
	return slices.ContainsFunc(c.Functions, func(f *ChangedFunction) bool {
		entered := f.Versions[Head] != nil && f.Entered(ran)
		return entered && slices.ContainsFunc(f.Blocks, func(b *ChangedBlock) bool { return b.Side == Base || ran[b.ID] })
	})
}
