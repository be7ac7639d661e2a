package libraries

import (
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/build/patch"
	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
)

var ginkgoOrder = &patch.Patch{
	Name:       "ginkgo-order",
	Purpose:    "lets a search choose the specs and their order",
	Necessity:  patch.AddsCapability,
	Capability: capability.SpecOrder,
	Audience:   patch.OnlySuites,
	Module:     ginkgo,
	Edits:      []patch.SourceEdit{patch.Func("internal/ordering.go", "OrderSpecs").Rename("vmreplayOwnOrder")},
	Adds: map[string]string{
		"internal/vmreplay_order.go": `package internal

import "github.com/onsi/ginkgo/v2/types"

var vmreplayHasOrder = true

var vmreplayOnOrder func(groups [][]int, text func(spec int) string) [][]int

func OrderSpecs(specs Specs, config types.SuiteConfig) (arranged, serial GroupedSpecIndices) {
	groups, serial := vmreplayOwnOrder(specs, config)
	if vmreplayOnOrder == nil {
		return groups, serial
	}
	var plain [][]int
	for _, group := range groups {
		plain = append(plain, group)
	}
	text := func(spec int) string { return vmreplayOrderedText(specs[spec]) }
	for _, group := range vmreplayOnOrder(plain, text) {
		arranged = append(arranged, group)
	}
	return arranged, serial
}
` + specTextFunction("vmreplayOrderedText"),
	},
}

// specTextFunction returns the source of a function that gives a spec the text of its report. Each patch has its own copy,
// because either one may be left out.
func specTextFunction(name string) string {
	return strings.ReplaceAll(`
func NAME(spec Spec) string {
	containers := spec.Nodes.WithType(types.NodeTypeContainer).Texts()
	return types.SpecReport{ContainerHierarchyTexts: containers, LeafNodeText: spec.FirstNodeWithType(types.NodeTypeIt).Text}.FullText()
}
`, "NAME", name)
}
