package render

import (
	"slices"
	"strings"
)

// Stored reports have the evidence for the class of a race as one line of the cause. People read it as a section of its own.
const (
	evidencePrefix    = "control runs: "
	evidenceSeparator = "; "
)

// JoinEvidence returns the line of a cause that holds what the control runs have shown.
func JoinEvidence(clauses []string) string {
	return evidencePrefix + strings.Join(clauses, evidenceSeparator)
}

// SplitEvidence returns the cause of a finding without the line of JoinEvidence, and the clauses of that line.
func SplitEvidence(f *Description) (cause, evidence []string) {
	for _, line := range f.Cause {
		if clauses, isEvidence := strings.CutPrefix(line, evidencePrefix); isEvidence {
			evidence = slices.Concat(evidence, strings.Split(clauses, evidenceSeparator))
		} else {
			cause = append(cause, line)
		}
	}
	return cause, evidence
}
