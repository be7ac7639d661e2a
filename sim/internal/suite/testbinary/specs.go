package testbinary

import (
	"runtime"
	"slices"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/stacks"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// specHook is called before each node of a spec, and after the spec. nodeType and state are Ginkgo's names, and state
// is empty until the spec has ended. hasAttempt reports that Ginkgo has run the spec, which a dry run does not.
//
//go:linkname specHook github.com/onsi/ginkgo/v2/internal.vmreplayOnSpec
var specHook func(nodeType, text, place, state string, hasAttempt bool)

// specBodyHook is called when the body of a spec has passed, before the clean-up.
//
//go:linkname specBodyHook github.com/onsi/ginkgo/v2/internal.vmreplayOnBodyEnd
var specBodyHook func()

// onSpecBodyEnd, if set, lets a probe stop a spec at that point.
var onSpecBodyEnd func()

// beforeFirstSpec, if set, is called once, before the first spec begins.
var beforeFirstSpec func()

// installSpecProgress calls report for each new state of a spec or of a set-up node.
func installSpecProgress(report func(wire.TestProgress)) {
	var last wire.TestProgress
	specBodyHook = func() {
		if onSpecBodyEnd != nil {
			onSpecBodyEnd()
		}
	}
	specHook = func(nodeType, text, place, state string, hasAttempt bool) {
		patched.EnterSimulator()
		defer patched.LeaveSimulator()
		if prepare := beforeFirstSpec; prepare != nil && nodeType == "It" {
			beforeFirstSpec = nil
			prepare()
		}
		spec := wire.TestProgress{Test: wire.Test{Kind: wire.Spec, Name: text, Place: place}, State: stateOfSpec(state)}
		hasRun := hasAttempt // a start proves nothing, because a dry run executes ReportAfterEach as a node of each spec
		if nodeType != "It" {
			spec.Kind = wire.SuiteNode
			spec.Name = nodeType
			hasRun = last.Test == spec.Test && last.State == wire.Running
		}
		isFurtherNode := spec == last && spec.State == wire.Running
		if isFurtherNode || isPreview() {
			return
		}
		spec.IsListed = spec.State == wire.Passed && !hasRun
		if spec.Kind == wire.Spec && spec.State == wire.Skipped {
			spec.Skip = wire.SkipOrigin{IsLeftOut: !hasAttempt, Body: place, IsShort: isShort()}
		}
		last = spec
		report(spec)
	}
}

// isPreview reports whether the caller is within Ginkgo's PreviewSpecs, which returns a report of the specs and runs none.
func isPreview() bool {
	return slices.ContainsFunc(stacks.Callers(), func(f runtime.Frame) bool { return f.Function == "github.com/onsi/ginkgo/v2.PreviewSpecs" })
}

func stateOfSpec(state string) wire.TestState {
	switch state {
	case "":
		return wire.Running
	case "passed":
		return wire.Passed
	case "skipped", "pending":
		return wire.Skipped
	}
	return wire.Failed
}
