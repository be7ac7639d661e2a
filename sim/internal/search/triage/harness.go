package triage

import (
	"regexp"
	"strings"
)

// harnessFrames matches the frames of the generated test in a Go stack trace.
var harnessFrames = regexp.MustCompile(`(?m)^.*\bTestVMReplay\b.*\n\s.*\n?`)

// WithoutHarness removes the frames of the generated test from a message with a stack trace.
func WithoutHarness(message string) string {
	return strings.TrimSpace(harnessFrames.ReplaceAllString(message, ""))
}
