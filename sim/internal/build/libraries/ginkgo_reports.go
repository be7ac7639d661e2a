package libraries

import (
	"github.com/vmreplay/vmreplay/sim/internal/build/patch"
	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
)

// ginkgoReports has no anchor, and uses only Ginkgo's public API. It is the second choice because its nodes show in Ginkgo's
// timelines, and because they do not run for BeforeSuite or before a spec's clean-up.
var ginkgoReports = &patch.Patch{
	Name:        "ginkgo-reports",
	Purpose:     "reports which spec runs and how it has ended, through two reporting nodes",
	Necessity:   patch.AddsCapability,
	Capability:  capability.Specs,
	Audience:    patch.OnlySuites,
	StandsInFor: "ginkgo-specs",
	Module:      ginkgo,
	Adds: map[string]string{
		"internal/vmreplay_specs.go": ginkgoSpecHooks,
		"vmreplay_reports.go": `package ginkgo

import (
	"github.com/onsi/ginkgo/v2/internal"
	"github.com/onsi/ginkgo/v2/types"
)

func init() {
	if !internal.VmreplayObservesSpecs() {
		return
	}
	ReportBeforeEach(func(r SpecReport) {
		if r.State == types.SpecStateInvalid { // a skipped spec has its state already
			internal.VmreplaySpecRuns(r)
		}
	})
	ReportAfterEach(func(r SpecReport) {
		internal.VmreplayNodeEnds(r.State, r.Failure)
		internal.VmreplaySpecEnds(r)
	})
}
`,
	},
}
