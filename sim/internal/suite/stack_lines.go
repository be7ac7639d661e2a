package suite

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// LineAndCaller returns the frames of a stack that tell most: the innermost, and its first caller in another file or else in
// another function, because many requests go through one wrapper. A test's interceptor in a controller's client is left out.
func LineAndCaller(stack []wire.StackLine) []wire.StackLine {
	for len(stack) > 1 && stack[0].InTestFile() && !stack[len(stack)-1].InTestFile() {
		stack = stack[1:]
	}
	i := slices.IndexFunc(stack, func(f wire.StackLine) bool { return f.File != stack[0].File })
	if i < 0 {
		i = slices.IndexFunc(stack, func(f wire.StackLine) bool { return TopFunction(f) != TopFunction(stack[0]) })
	}
	if i < 0 {
		return stack[:min(len(stack), 1)]
	}
	return []wire.StackLine{stack[0], stack[i]}
}

// TopFunction returns the declared function that contains a line.
func TopFunction(f wire.StackLine) string {
	name, _, _ := strings.Cut(f.Function, ".func")
	return name
}
