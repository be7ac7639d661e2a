// Package overview holds what the HTML page shows of a search, as plain values. It imports neither the
// page nor the packages that produce the values, because those depend on package report themselves.
// The package also has the limit that GitHub sets on the annotations of a workflow step.
package overview

// A PageSearch is the outcome of all searches of one command.
type PageSearch struct {
	Scenarios, Schedules int
	// Stopped says what ended the search early, such as "before the interrupt", or is empty.
	Stopped string
	// Nothing, if set, replaces the headline of a search without findings, and says what the search has missed.
	Nothing string
	// Objections say why the command has not passed, apart from its findings and its inconclusive runs.
	Objections []string
	// Findings are ordered by rank, the worst first.
	Findings []PageFinding
	// Coverage is nil if the statements of the code under test were not counted.
	Coverage *PageCoverage
	// NotExercised lists what the search says nothing about, and Guesses what it assumed.
	NotExercised, Guesses []string
	// Baseline describes the baseline entries that the search did not find.
	Baseline []string
	// Remarks are the rest of the summary, and Next suggests what to do now.
	Remarks, Next []string
}

// A PageFinding is one bug, or one inconclusive run.
type PageFinding struct {
	// Number is the finding's number in the terminal, or 0.
	Number int
	// ID is the Cause of the run that shows the finding. It is empty for an inconclusive run.
	ID, Title string
	// Rank names the consequence. Severe reports that it is an outage or drift, and Minor that it is minor.
	Rank          string
	Severe, Minor bool
	// Doubt names what the simulation lacks to judge the finding, or is empty. Remedy says how to settle the doubt.
	Doubt, Remedy       string
	Known, Inconclusive bool
	// IsAdvice reports that the finding fails nothing until the user saves it.
	IsAdvice bool
	// Check is the name of the check that fails.
	Check                         string
	Trigger, Effect, Cause, Notes []string
	// ClassEvidence says what the control runs of a suite's finding have shown.
	ClassEvidence []string
	// Source is nil if no source line is known.
	Source *PageExcerpt
	// Replay and Debug are commands. Either may be empty.
	Replay, Debug string
	// Also lists the other ways to the same bug, and Details the rest of the analysis.
	Also, Details []string
	// Markdown is the finding as the text of an issue.
	Markdown string
}

// A PageExcerpt is the source around a marked line.
type PageExcerpt struct {
	File, Function string
	// Marked is the number of the marked line, and First that of Lines[0].
	Marked, First int
	// Lines is empty if the file no longer holds the code that ran.
	Lines []string
}

// PageCoverage says which statements of the code under test ran.
type PageCoverage struct {
	Share
	Controllers []PageController
	Kinds       []PageKind
	Files       []PageFile
	Blockers    []PageBlocker
	// Inputs has a line for each object that histories have varied, with the states that were tried.
	Inputs []string
}

// A Share counts statements.
type Share struct{ Reached, Statements int }

// Percent returns the share of the statements that ran, rounded down.
func (s Share) Percent() int { return 100 * s.Reached / max(s.Statements, 1) }

// A PageController is the code that one reconciler can reach.
type PageController struct {
	Name string
	Share
}

// A PageKind says how far the operator got with the objects of one kind.
type PageKind struct {
	Name, State         string
	Exercised           bool
	Fields, FieldsTried int
}

// A PageFile is a source file with its counted blocks, which do not overlap.
type PageFile struct {
	Name, Text string
	Blocks     []PageBlock
}

// A PageBlock is a range of statements that run together. Lines and columns count from 1, columns in bytes,
// and the end is exclusive, as in a Go cover profile.
type PageBlock struct {
	StartLine, StartColumn, EndLine, EndColumn int
	Statements                                 int
	Reached                                    bool
}

// A PageBlocker is a condition that guards statements which never ran.
type PageBlocker struct {
	// File is the Name of a PageFile.
	File       string
	Line       int
	Statements int
	// Source is the text of the line, and Outcome what happened there, such as "was never true".
	Source, Outcome string
	// Needs says what the condition depends on, or is empty.
	Needs string
}
