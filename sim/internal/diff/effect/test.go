package effect

import "github.com/vmreplay/vmreplay/sim/internal/util/verdict"

// A ChangedTest is a spec, a Go test or a scenario that the change adds or edits.
type ChangedTest struct {
	Name string `json:"name"`
	// File is relative to the operator's module.
	File  string `json:"file"`
	Line  int    `json:"line,omitempty"`
	Guard Guard  `json:"outcome"`
	// Detail is the failure, the compiler's first message, or the reason why the test did not run.
	Detail string `json:"detail,omitempty"`
	// Flaky is set if a short search has made a new spec fail on the working tree. It says how, and which command shows that.
	Flaky string `json:"flaky,omitempty"`
	// Result is that of a spec or Go test on the working tree. A test passes that skips itself, or that diff never runs, such as
	// an end-to-end test.
	Result verdict.ItemResult `json:"-"`
}

// A Guard says what a test does with the base's code. The values appear in JSON.
type Guard string

// Only a test that fails on the base, and passes on the working tree, is known to guard the change.
const (
	FailsOnBase    Guard = "fails-on-base"
	PassesOnBase   Guard = "passes-on-base"
	NotBuiltOnBase Guard = "not-built-on-base"
	FailsHere      Guard = "fails-here"
	TestNotRun     Guard = "not-run"
)
