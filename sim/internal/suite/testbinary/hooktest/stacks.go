package hooktest

import (
	"runtime"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/stacks"
)

// StackOf makes a stack from frames such as "example.com/library.Run library.go", innermost first.
func StackOf(frames ...string) (stack []runtime.Frame) {
	for _, text := range append(frames, "runtime.goexit") {
		function, file, _ := strings.Cut(text, " ")
		stack = append(stack, runtime.Frame{Function: function, File: file, Line: 7})
	}
	return stack
}

// WithOwnModule makes example.com/operator the user's module.
func WithOwnModule(t *testing.T) {
	t.Helper()
	usual := stacks.OwnModule
	stacks.OwnModule = func() string { return "example.com/operator" }
	t.Cleanup(func() { stacks.OwnModule = usual })
}

// These are frames for StackOf.
const (
	ReconcileFrame = "example.com/operator/controller.(*R).Reconcile controller.go"
	TestFileFrame  = "example.com/operator/controller.TestA.func1 a_test.go"
	LibraryFrame   = "example.com/library.Run library.go"
)
