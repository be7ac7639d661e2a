// Package samples reads what a test binary spends its real time on, from the lines of wire.SampleFormat.
package samples

import (
	"fmt"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// An ActivitySample is what a binary was doing at one moment.
type ActivitySample struct {
	// Test has begun last, and is "" before the first test.
	Test string
	Call SampledCall
	// Line is that of Call.Caller, or the zero value.
	Line wire.StackLine
}

// A SampledCall is the two functions of wire.SampleFormat.
type SampledCall struct{ Caller, Callee string }

// Parse skips the lines that are cut off.
func Parse(text string) (all []ActivitySample) {
	for line := range strings.Lines(text) {
		var s ActivitySample
		if _, err := fmt.Sscanf(line, wire.SampleFormat, &s.Test, &s.Call.Caller, &s.Call.Callee, &s.Line.File, &s.Line.Line); err == nil {
			all = append(all, s)
		}
	}
	return all
}

// OfLastTest returns the samples since the test of the last one has begun.
func OfLastTest(all []ActivitySample) []ActivitySample {
	first := len(all)
	for first > 0 && all[first-1].Test == all[len(all)-1].Test {
		first--
	}
	return all[first:]
}

// Busiest returns a sample of the call that has the most, and a clause with that call's share. There must be a sample.
func Busiest(all []ActivitySample) (busiest ActivitySample, clause string) {
	counts := map[SampledCall]int{}
	for _, s := range all {
		counts[s.Call]++
		if counts[s.Call] >= counts[busiest.Call] {
			busiest = s
		}
	}
	return busiest, fmt.Sprintf("%d%% of its real time goes to %s", 100*counts[busiest.Call]/len(all), busiest.Call)
}

func (c SampledCall) String() string {
	switch {
	case c == SampledCall{}:
		return "the simulated cluster, or to programs that the suite waits for"
	case c.Caller == "":
		return "the goroutines of " + withoutFolders(c.Callee)
	case c.Callee == "":
		return withoutFolders(c.Caller)
	}
	return withoutFolders(c.Callee) + ", called by " + withoutFolders(c.Caller)
}

// withoutFolders turns crypto/rsa.GenerateKey into rsa.GenerateKey, and leaves out type arguments.
func withoutFolders(function string) string {
	if start, end := strings.Index(function, "["), strings.LastIndex(function, "]"); start >= 0 && end > start {
		function = function[:start] + function[end+1:]
	}
	return function[strings.LastIndex(function, "/")+1:]
}
