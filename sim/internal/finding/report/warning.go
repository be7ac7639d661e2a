package report

import (
	"fmt"
	"slices"
)

// A Warning is about a check that passed without testing anything, a stub that never answered, or an input that
// the simulation ignores.
type Warning struct {
	Message string `json:"message"`
	File    string `json:"file"`
	Line    int    `json:"line"`
	Column  int    `json:"column"`
	// LeavesNoVerdict reports that a pass with this warning may be wrong.
	LeavesNoVerdict bool `json:"-"`
}

// warningLines formats warnings as "file:line:column: warning: message".
func warningLines(all []Warning) (lines []string) {
	for _, w := range all {
		lines = append(lines, fmt.Sprintf("%s:%d:%d: warning: %s", OneLine(w.File), w.Line, w.Column, w.Message))
	}
	return lines
}

// distinctWarnings returns one warning for each place. The variants of a scenario usually have the same warnings.
func distinctWarnings(rs []Result) (all []Warning) {
	for _, r := range rs {
		for _, w := range r.Warnings {
			if !slices.ContainsFunc(all, w.hasPlaceOf) {
				all = append(all, w)
			}
		}
	}
	return all
}

// warningsOfExpected returns the warnings that the details of the unexpected runs do not show.
func warningsOfExpected(rs []Result) []Warning {
	return distinctWarnings(slices.DeleteFunc(slices.Clone(rs), func(r Result) bool { return !r.AsExpected() }))
}

// warningsOfUnexpected returns the warnings that warningsOfExpected leaves out.
func warningsOfUnexpected(rs []Result) []Warning {
	shown := warningsOfExpected(rs)
	return slices.DeleteFunc(distinctWarnings(rs), func(w Warning) bool { return slices.ContainsFunc(shown, w.hasPlaceOf) })
}

func (w Warning) hasPlaceOf(other Warning) bool {
	return w.File == other.File && w.Line == other.Line && w.Column == other.Column
}

// warningCount returns the end of the line with the totals, which is empty if there is no warning.
func warningCount(rs []Result) string {
	switch n := len(distinctWarnings(rs)); n {
	case 0:
		return ""
	case 1:
		return "; 1 warning"
	default:
		return fmt.Sprintf("; %d warnings", n)
	}
}
