package silence

import (
	"fmt"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A call is the two functions of wire.SampleFormat.
type call struct{ caller, callee string }

// describe says which test runs at the end of some samples, and which call has the most of them. It returns "" without samples.
func describe(samples string) string {
	counts := map[call]int{}
	var lastTest string
	var busiest call
	total := 0
	for line := range strings.Lines(samples) {
		var test string
		var c call
		if _, err := fmt.Sscanf(line, wire.SampleFormat, &test, &c.caller, &c.callee); err != nil {
			continue
		}
		lastTest = test
		total++
		counts[c]++
		if counts[c] > counts[busiest] {
			busiest = c
		}
	}
	if total == 0 {
		return ""
	}
	state := "has not begun its first test"
	if lastTest != "" {
		state = fmt.Sprintf("is still running, now %q", lastTest)
	}
	return fmt.Sprintf("%s; %d%% of its real time goes to %s", state, 100*counts[busiest]/total, busiest)
}

func (c call) String() string {
	switch {
	case c == call{}:
		return "the simulated cluster, or to programs that the suite waits for"
	case c.caller == "":
		return "the goroutines of " + withoutFolders(c.callee)
	case c.callee == "":
		return withoutFolders(c.caller)
	}
	return withoutFolders(c.callee) + ", called by " + withoutFolders(c.caller)
}

// withoutFolders turns crypto/rsa.GenerateKey into rsa.GenerateKey, and leaves out type arguments.
func withoutFolders(function string) string {
	if start, end := strings.Index(function, "["), strings.LastIndex(function, "]"); start >= 0 && end > start {
		function = function[:start] + function[end+1:]
	}
	return function[strings.LastIndex(function, "/")+1:]
}
