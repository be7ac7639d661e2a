// Package kubevirt is the pack for KubeVirt. It has KubeVirt's kinds and fakes of its controllers.
//
// kubevirt.md in this folder describes the behaviour that the pack imitates.
package kubevirt

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/packs/internal/eviction"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/cdi"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/virtapi"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/virtcontroller"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/virthandler"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator"
)

// Pack returns the KubeVirt pack.
func Pack() simulator.Pack {
	return simulator.Pack{
		Name:        "kubevirt",
		Kinds:       append(facts.Kinds(), cdi.Resource()),
		Funcs:       map[string]string{facts.KindVM: "vm", facts.KindVMI: "vmi", facts.KindMigration: "vmim"},
		Fakes:       []fakekit.Definition{virtcontroller.Fake, virthandler.Fake, cdi.Fake},
		Actions:     virtapi.Resources(),
		Protects:    protects,
		AfterDenial: eviction.Mark,
		Refuses:     refuses,

		NeedsTokens: hasRealController,
	}
}

// hasRealController reports whether a scenario leaves virt-controller's work to a real program. That program counts the
// token among the volumes of an attachment pod, and replaces a pod without one for ever.
func hasRealController(fakes []string) bool {
	return slices.Contains(fakes, virthandler.Fake.Name) && !slices.Contains(fakes, virtcontroller.Fake.Name)
}
