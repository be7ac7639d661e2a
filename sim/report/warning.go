package report

import (
	"fmt"
	"slices"
)

// A Warning is about a check that passed without testing anything, or about a stub that never answered.
type Warning struct {
	Message string `json:"message"`
	File    string `json:"file"`
	Line    int    `json:"line"`
	Column  int    `json:"column"`
}

// warningLines formats warnings as "file:line:column: warning: message".
func warningLines(all []Warning) (lines []string) {
	for _, w := range all {
		lines = append(lines, fmt.Sprintf("%s:%d:%d: warning: %s", oneLine(w.File), w.Line, w.Column, w.Message))
	}
	return lines
}

// distinctWarnings returns one warning for each place. The variants of a scenario usually have the same warnings.
func distinctWarnings(rs []Result) (all []Warning) {
	for _, r := range rs {
		for _, w := range r.Warnings {
			if !slices.ContainsFunc(all, func(o Warning) bool { return o.File == w.File && o.Line == w.Line && o.Column == w.Column }) {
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
