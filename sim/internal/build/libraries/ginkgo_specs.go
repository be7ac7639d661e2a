package libraries

import (
	"github.com/vmreplay/vmreplay/sim/internal/build/patch"
	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
)

// ginkgoSpecs wraps the suite's reporter, whose interface is public. Ginkgo calls the reporter on the goroutine that starts
// the nodes, so the goroutines of a spec inherit that spec as their test.
var ginkgoSpecs = &patch.Patch{
	Name:       "ginkgo-specs",
	Purpose:    "reports which spec or set-up node runs and how it has ended, and lets a probe stop a spec",
	Necessity:  patch.AddsCapability,
	Capability: capability.SpecNodes,
	Audience:   patch.OnlySuites,
	Module:     ginkgo,
	Edits: []patch.SourceEdit{
		patch.Func("internal/suite.go", "Suite.Run").Prepend(`reporter = vmreplayObserved(reporter)`),
	},
	Adds: map[string]string{
		"internal/vmreplay_specs.go": ginkgoSpecHooks,
		"internal/vmreplay_reporter.go": `package internal

import (
	"github.com/onsi/ginkgo/v2/reporters"
	"github.com/onsi/ginkgo/v2/types"
)

var vmreplayOnBodyEnd func()

type vmreplayReporter struct {
	reporters.Reporter
	current       types.SpecReport
	nodeHasFailed bool
}

func vmreplayObserved(inner reporters.Reporter) reporters.Reporter {
	if !VmreplayObservesSpecs() {
		return inner
	}
	return &vmreplayReporter{Reporter: inner}
}

// WillRun is no start, because Ginkgo also calls it for a skipped spec.
func (r *vmreplayReporter) WillRun(report types.SpecReport) {
	r.current = report
	r.Reporter.WillRun(report)
}

func (r *vmreplayReporter) EmitSpecEvent(event types.SpecEvent) {
	if event.SpecEventType == types.SpecEventNodeStart {
		r.nodeHasFailed = false
		VmreplaySpecRuns(r.current)
	}
	r.Reporter.EmitSpecEvent(event)
	endsBody := event.SpecEventType == types.SpecEventNodeEnd && event.NodeType == types.NodeTypeIt
	if endsBody && !r.nodeHasFailed && vmreplayOnBodyEnd != nil {
		vmreplayOnBodyEnd()
	}
}

func (r *vmreplayReporter) EmitFailure(state types.SpecState, failure types.Failure) {
	r.nodeHasFailed = true
	VmreplayNodeEnds(state, failure)
	r.Reporter.EmitFailure(state, failure)
}

func (r *vmreplayReporter) DidRun(report types.SpecReport) {
	VmreplaySpecEnds(report)
	r.Reporter.DidRun(report)
}
`,
	},
}

// ginkgoSpecHooks is the code that ginkgoSpecs shares with ginkgoReports. It uses only Ginkgo's public types.
const ginkgoSpecHooks = `package internal

import "github.com/onsi/ginkgo/v2/types"

var vmreplayOnSpec func(nodeType, text, place, state string, hasAttempt bool)

var vmreplayOnFlake func()

var vmreplayOnFailedNode func(message, file string, line int)

func VmreplayObservesSpecs() bool { return vmreplayOnSpec != nil }

func VmreplaySpecRuns(r types.SpecReport) {
	vmreplayOnSpec(r.LeafNodeType.String(), r.FullText(), r.LeafNodeLocation.String(), "", false)
}

func VmreplayNodeEnds(state types.SpecState, failure types.Failure) {
	if vmreplayOnFailedNode == nil {
		return
	}
	switch state {
	case types.SpecStateFailed:
		vmreplayOnFailedNode(failure.Message, failure.Location.FileName, failure.Location.LineNumber)
	case types.SpecStatePanicked:
		vmreplayOnFailedNode(failure.ForwardedPanic, failure.Location.FileName, failure.Location.LineNumber)
	}
}

func VmreplaySpecEnds(r types.SpecReport) {
	if vmreplayOnFlake != nil && r.NumAttempts > 1 && r.MaxFlakeAttempts > 0 {
		vmreplayOnFlake()
	}
	vmreplayOnSpec(r.LeafNodeType.String(), r.FullText(), r.LeafNodeLocation.String(), r.State.String(), r.NumAttempts > 0)
}
`
