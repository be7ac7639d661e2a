package libraries

import (
	"github.com/vmreplay/vmreplay/sim/internal/build/patch"
	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
)

// ginkgoPlan removes the specs of other shards before Ginkgo counts them, so that no report of Ginkgo calls them skipped, and
// BeforeSuite does not run for them.
var ginkgoPlan = &patch.Patch{
	Name:       "ginkgo-plan",
	Purpose:    "reports which specs are going to run, and lets a shard choose its specs",
	Necessity:  patch.AddsCapability,
	Capability: capability.SpecPlan,
	Audience:   patch.OnlySuites,
	Module:     ginkgo,
	Edits: []patch.SourceEdit{
		patch.Func("internal/suite.go", "Suite.runSpecs").Prepend(`
			specs = suite.vmreplayDivide(specs)
			suite.vmreplayPlan(specs)`),
		// The condition avoids a data race, because a running spec may push clean-up nodes from several goroutines.
		patch.Func("internal/suite.go", "Suite.PushNode").Prepend(`
			if !vmreplayHasNodes {
				vmreplayHasNodes = true
			}`),
	},
	Adds: map[string]string{"internal/vmreplay_plan.go": ginkgoPlanSource + specTextFunction("vmreplayPlannedText")},
}

const ginkgoPlanSource = `package internal

import (
	"reflect"

	"github.com/onsi/ginkgo/v2/types"
)

var vmreplayCanDivide = true

var vmreplayHasNodes bool

var vmreplayOnDivide func(textsAndPlaces [][2]string, groups []uint, isSelected []bool) (isOwn []bool)

var vmreplayOnPlan func(textsAndPlaces [][2]string)

// A process of ginkgo -p does not know its share in advance, and a dry run begins no spec.
func (suite *Suite) vmreplayPlan(specs Specs) {
	if vmreplayOnPlan == nil || suite.config.ParallelTotal > 1 || suite.config.DryRun {
		return
	}
	var selected [][2]string
	for _, spec := range specs {
		if !spec.Skip {
			selected = append(selected, [2]string{vmreplayPlannedText(spec), spec.FirstNodeWithType(types.NodeTypeIt).CodeLocation.String()})
		}
	}
	vmreplayOnPlan(selected)
}

func (suite *Suite) vmreplayDivide(specs Specs) Specs {
	if vmreplayOnDivide == nil {
		return specs
	}
	var textsAndPlaces [][2]string
	var groups []uint
	var isSelected []bool
	for _, spec := range specs {
		leaf := spec.FirstNodeWithType(types.NodeTypeIt)
		group := spec.Nodes.FirstNodeMarkedOrdered()
		if group.IsZero() {
			group = leaf
		}
		textsAndPlaces = append(textsAndPlaces, [2]string{vmreplayPlannedText(spec), leaf.CodeLocation.String()})
		groups = append(groups, group.ID)
		isSelected = append(isSelected, !spec.Skip)
	}
	own := Specs{}
	for i, isOwn := range vmreplayOnDivide(textsAndPlaces, groups, isSelected) {
		if isOwn {
			own = append(own, specs[i])
		}
	}
	// --fail-on-empty is about the whole suite. Versions before 2.18 lack the field.
	failOnEmpty := reflect.ValueOf(&suite.config).Elem().FieldByName("FailOnEmpty")
	if failOnEmpty.IsValid() && specs.CountWithoutSkip() > 0 {
		failOnEmpty.SetBool(false)
	}
	return own
}
`
