package libraries

import (
	"github.com/vmreplay/vmreplay/sim/internal/build/patch"
	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
)

// With SynchronizedBeforeSuite, the processes of ginkgo -p usually share one Environment, which separate simulations cannot.
// The first process then runs all specs, and has the time of all processes.
var ginkgoSharing = &patch.Patch{
	Name:       "ginkgo-sharing",
	Purpose:    "leaves a suite with SynchronizedBeforeSuite to the first process of ginkgo -p",
	Necessity:  patch.AddsCapability,
	Capability: capability.SharedSetUp,
	Audience:   patch.OnlySuites,
	Module:     ginkgo,
	Edits: []patch.SourceEdit{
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
		"internal/vmreplay_sharing.go": `package internal

import (
	"time"

	"github.com/onsi/ginkgo/v2/types"
)

var vmreplayOnSharing func()

func (suite *Suite) vmreplayShares() bool {
	return vmreplayOnSharing != nil && suite.config.ParallelTotal > 1 && !suite.suiteNodes.FirstNodeWithType(types.NodeTypeSynchronizedBeforeSuite).IsZero()
}

func (suite *Suite) vmreplayIdles() bool { return suite.vmreplayShares() && suite.config.ParallelProcess > 1 }

func (suite *Suite) vmreplayShare() {
	if suite.vmreplayShares() {
		vmreplayOnSharing()
		suite.deadline = suite.deadline.Add(suite.config.Timeout * time.Duration(suite.config.ParallelTotal-1))
	}
}
`,
	},
}
