package libraries

import (
	"github.com/vmreplay/vmreplay/sim/internal/build/patch"
	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
)

var ginkgoFailures = &patch.Patch{
	Name:       "ginkgo-failures",
	Purpose:    "reports a failure at once, on the goroutine that fails",
	Necessity:  patch.AddsCapability,
	Capability: capability.SpecFailures,
	Audience:   patch.OnlySuites,
	Module:     ginkgo,
	Edits: []patch.SourceEdit{
		patch.Func("internal/failer.go", "Failer.Fail").Prepend(`defer f.vmreplayFails(f.vmreplayPasses(), message, location)`),
		patch.Func("internal/failer.go", "Failer.Panic").Prepend(`defer f.vmreplayFails(f.vmreplayPasses(), forwardedPanic, location)`),
	},
	Adds: map[string]string{
		"internal/vmreplay_failer.go": `package internal

import (
	"fmt"

	"github.com/onsi/ginkgo/v2/types"
)

var vmreplayHasFailures = true

var vmreplayOnFailure func(message, file string, line int)

func (f *Failer) vmreplayPasses() bool {
	return vmreplayOnFailure != nil && f.GetState() == types.SpecStatePassed
}

// vmreplayFails reports only a call that has failed the running node. Ginkgo also panics after each failed assertion, and
// newer versions set aside the failures of a node that they have abandoned.
func (f *Failer) vmreplayFails(passedBefore bool, message interface{}, at types.CodeLocation) {
	if passedBefore && !f.vmreplayPasses() {
		vmreplayOnFailure(fmt.Sprint(message), at.FileName, at.LineNumber)
	}
}
`,
	},
}
