package libraries

import (
	"github.com/vmreplay/vmreplay/sim/internal/build/patch"
	"github.com/vmreplay/vmreplay/sim/internal/run/capability"
)

var ginkgoFailures = &patch.Patch{
	Name:       "ginkgo-failures",
	Purpose:    "reports a failure at once, on the goroutine that fails",
	Necessity:  patch.AddsCapability,
	Capability: capability.SpecFailures,
	Audience:   patch.OnlySuites,
	Module:     ginkgo,
	Edits: []patch.SourceEdit{
		patch.Func("internal/failer.go", "Failer.Fail").Prepend(`vmreplayFails(message, location)`),
		// Ginkgo also panics after each failed assertion, and does not reach this statement then.
		patch.Func("internal/failer.go", "Failer.Panic").Statement("f.state = types.SpecStatePanicked").
			After(`vmreplayFails(forwardedPanic, location)`),
	},
	Adds: map[string]string{
		"internal/vmreplay_failer.go": `package internal

import (
	"fmt"

	"github.com/onsi/ginkgo/v2/types"
)

var vmreplayOnFailure func(message, file string, line int)

func vmreplayFails(message interface{}, at types.CodeLocation) {
	if vmreplayOnFailure != nil {
		vmreplayOnFailure(fmt.Sprint(message), at.FileName, at.LineNumber)
	}
}
`,
	},
}
