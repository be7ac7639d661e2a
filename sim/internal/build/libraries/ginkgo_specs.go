package libraries

import (
	"github.com/vmreplay/vmreplay/sim/internal/build/patch"
	"github.com/vmreplay/vmreplay/sim/internal/run/capability"
)

var ginkgoSpecs = &patch.Patch{
	Name:       "ginkgo-specs",
	Purpose:    "reports which specs are going to run, which one runs and how it has ended, and lets a search or a shard choose the specs, and a probe stop one",
	Necessity:  patch.AddsCapability,
	Capability: capability.Specs,
	Audience:   patch.OnlySuites,
	Module:     ginkgo,
	Edits: []patch.SourceEdit{
		patch.Func("internal/suite.go", "Suite.runNode").Prepend(`suite.vmreplayReport("")`),
		patch.Func("internal/suite.go", "Suite.processCurrentSpecReport").
			Prepend(`suite.vmreplayReport(suite.currentSpecReport.State.String())`),
		// This statement lies between the body of a spec and its first clean-up node.
		patch.Func("internal/group.go", "group.attemptSpec").Statement("afterNodeWasRun :=").After(`
			if vmreplayOnBodyEnd != nil && g.suite.currentSpecReport.State == types.SpecStatePassed {
				vmreplayOnBodyEnd()
			}`),
		patch.Func("internal/suite.go", "Suite.runSpecs").Prepend(`
			specs = suite.vmreplayDivide(specs)
			suite.vmreplayPlan(specs)`),
		// The condition avoids a data race, because a running spec may push clean-up nodes from several goroutines.
		patch.Func("internal/suite.go", "Suite.PushNode").Prepend(`
			if !vmreplayHasNodes {
				vmreplayHasNodes = true
			}`),
		// This statement calls OrderSpecs.
		patch.Func("internal/suite.go", "Suite.runSpecs").Statement("groupedSpecIndices, serialGroupedSpecIndices :=").
			After(`groupedSpecIndices = vmreplayArrange(specs, groupedSpecIndices)`),
		// With SynchronizedBeforeSuite, the processes of ginkgo -p usually share one Environment, which separate simulations
		// cannot. The first process then runs all specs, and has the time of all processes.
		patch.Func("internal/suite.go", "Suite.runBeforeSuite").Prepend(`
			suite.vmreplayShare()
			if suite.vmreplayIdles() {
				return
			}`),
		patch.Func("internal/suite.go", "Suite.runAfterSuiteCleanup").Prepend(`
			if suite.vmreplayIdles() {
				return
			}`),
	},
	Adds: map[string]string{
		"internal/vmreplay_shards.go": ginkgoShardsSource,
		"internal/vmreplay_suite.go": `package internal

import (
	"time"

	"github.com/onsi/ginkgo/v2/types"
)

var vmreplayOnSpec func(nodeType, text, place, state string)

var vmreplayOnSharing func()

var vmreplayOnBodyEnd func()

var vmreplayOnFlake func()

var vmreplayOnOrder func(groups [][]int, text func(spec int) string) [][]int

var vmreplayOnPlan func(textsAndPlaces [][2]string)

func vmreplayText(spec Spec) string {
	containers := spec.Nodes.WithType(types.NodeTypeContainer).Texts()
	return types.SpecReport{ContainerHierarchyTexts: containers, LeafNodeText: spec.FirstNodeWithType(types.NodeTypeIt).Text}.FullText()
}

// A process of ginkgo -p does not know its share in advance, and a dry run begins no spec.
func (suite *Suite) vmreplayPlan(specs Specs) {
	if vmreplayOnPlan == nil || suite.isRunningInParallel() || suite.config.DryRun {
		return
	}
	var selected [][2]string
	for _, spec := range specs {
		if !spec.Skip {
			selected = append(selected, [2]string{vmreplayText(spec), spec.FirstNodeWithType(types.NodeTypeIt).CodeLocation.String()})
		}
	}
	vmreplayOnPlan(selected)
}

func vmreplayArrange(specs Specs, groups GroupedSpecIndices) (arranged GroupedSpecIndices) {
	if vmreplayOnOrder == nil {
		return groups
	}
	var plain [][]int
	for _, group := range groups {
		plain = append(plain, group)
	}
	text := func(spec int) string { return vmreplayText(specs[spec]) }
	for _, group := range vmreplayOnOrder(plain, text) {
		arranged = append(arranged, group)
	}
	return arranged
}

func (suite *Suite) vmreplayShares() bool {
	return vmreplayOnSharing != nil && suite.isRunningInParallel() && !suite.suiteNodes.FirstNodeWithType(types.NodeTypeSynchronizedBeforeSuite).IsZero()
}

func (suite *Suite) vmreplayIdles() bool { return suite.vmreplayShares() && suite.config.ParallelProcess > 1 }

func (suite *Suite) vmreplayShare() {
	if suite.vmreplayShares() {
		vmreplayOnSharing()
		suite.deadline = suite.deadline.Add(suite.config.Timeout * time.Duration(suite.config.ParallelTotal-1))
	}
}

func (suite *Suite) vmreplayReport(state string) {
	r := &suite.currentSpecReport
	if vmreplayOnFlake != nil && r.NumAttempts > 1 && r.MaxFlakeAttempts > 0 {
		vmreplayOnFlake()
	}
	if vmreplayOnSpec != nil {
		vmreplayOnSpec(r.LeafNodeType.String(), r.FullText(), r.LeafNodeLocation.String(), state)
	}
}
`,
	},
}
