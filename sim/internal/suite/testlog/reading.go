package testlog

import (
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/bugreport"
)

// A FailureBasis says which part of a report identifies the failed test.
type FailureBasis int

// The values of FailureBasis, from the strongest to the weakest.
const (
	// RunnerOutput means that a test runner has named the test.
	RunnerOutput FailureBasis = iota
	// NameAndMessage means that the report's author has named the test, and has pasted a message.
	NameAndMessage
	// GivenName means that the user has named the test, which the report does not.
	GivenName
	// LineOnly means that a message or a stack has a line of the test.
	LineOnly
	// NameOnly means that the report names the test, and has no line of it.
	NameOnly
	// ShortName is like NameOnly, but the report may contain the name by chance.
	ShortName
)

// Reading says how the report was read, so that the user can notice a mistake.
func (f *LoggedFailure) Reading() string {
	what := "message"
	if f.isCrash() {
		what = "panic"
	}
	switch {
	case f.DataRaces != nil:
		return "a report of the race detector in " + f.Origin.File
	case f.Basis == GivenName:
		return fmt.Sprintf("a failure at %s, and the name of its test in --test", f.Origin)
	case f.Loose.hasCertainMessage():
		return fmt.Sprintf("a test's name at %s, and a pasted message at %s", f.Origin, f.Loose.Messages[0].At)
	case f.Loose.HasMessage():
		return fmt.Sprintf("a test's name at %s, and what may be its message at %s", f.Origin, f.Loose.Messages[0].At)
	case f.Basis == NameAndMessage:
		return fmt.Sprintf("a test's name at %s, and its %s at %s", f.mention.at, what, f.Origin)
	case f.Basis == LineOnly:
		return fmt.Sprintf("a %s at %s, which has a line of this test", what, f.Origin)
	case f.Basis >= NameOnly:
		return fmt.Sprintf("only a test's name, at %s", f.Origin)
	}
	return fmt.Sprintf("the output of a failed test, at %s", f.Origin)
}

// IsUncertain reports whether the evidence of a failed test is so weak that an operator's lines or objects outweigh it.
// That holds for a mere name, and for a mere base name with a line, which may be from the reporter's own test.
func (l *TestLog) IsUncertain() bool {
	if len(l.Failures) == 0 || l.Failures[0].Loose.hasCertainMessage() {
		return false
	}
	f := l.Failures[0]
	mayBeReportersTest := f.Basis == LineOnly && f.Kind == GoTest && f.Name != "" && !f.isCrash() && !l.HasTests
	return f.Basis >= NameOnly || mayBeReportersTest
}

// MayBeAboutOperator reports whether the input can be read as an operator's bug report. r is that reading.
func (l *TestLog) MayBeAboutOperator(r *bugreport.BugReport) bool {
	if !l.HasTests && len(l.Failures) > 0 && l.Failures[0].Basis == ShortName {
		return true
	}
	return len(r.Manifests)+len(r.Dump) > 0 || slices.ContainsFunc(r.Lines, func(line bugreport.LogLine) bool {
		return !line.Bare || !l.explains(line)
	})
}

// explains reports whether a line without a logger's header may be the output or the name of a failed test. Without a
// test's verdict, that output ends with its code block, because the next block may be the operator's log.
func (l *TestLog) explains(line bugreport.LogLine) bool {
	hasVerdict := len(l.Failures) > 0 && !l.fragments.areOnlyEvidence
	if hasVerdict || l.fragments.inOneBlock(line.Origin, l.fragments.packageVerdict) {
		return true
	}
	isMarked := markedName(line.Text) != ""
	return slices.ContainsFunc(l.Failures, func(f *LoggedFailure) bool {
		mayHaveOutput := f.Basis < NameOnly || markedName(f.mention.text) != ""
		if isMarked {
			return true
		}
		belongsToTest := f.Loose.HasMessage() && f.Loose.isAboutTest
		isBesideName := f.Loose.HasMessage() && line.Origin == f.mention.at
		if belongsToTest || isBesideName {
			return true
		}
		if mayHaveOutput && l.fragments.inOneBlock(line.Origin, f.Origin) {
			return true
		}
		return spacedWords(strings.TrimPrefix(line.Text, f.Package)) == spacedWords(f.Name)
	})
}
