// Package deckhousecheckout lets vmreplay run the whole controller of Deckhouse Virtualization from a checkout, with
// nothing written. It contains no Deckhouse code.
package deckhousecheckout

import (
	"embed"
	"io/fs"
	"sync"
	"time"

	"github.com/vmreplay/vmreplay/scenarios"
	"github.com/vmreplay/vmreplay/sim/internal/operator"
	"github.com/vmreplay/vmreplay/sim/packs/deckhouse"
)

var (
	//go:embed cluster.yaml.txt
	cluster string
	//go:embed samples.yaml.txt
	samples string
	//go:embed additions scenarios
	files embed.FS
)

// module is the folder of the controller's module. The chart and the CRDs are at the root of the repository.
const module = "images/virtualization-artifact/"

// distinct holds the Distinct checks of each scenario. The controller detects the two changes in different places.
var distinct = map[string][]string{"node-selector-edited-after": {"starts"}, "class-node-selector-edited-after": {"starts"}}

// Profile returns what the pack knows about a checkout of Deckhouse Virtualization.
func Profile() *operator.Profile {
	return &operator.Profile{
		Product: "Deckhouse Virtualization",
		Marks:   []string{module + "cmd/virtualization-controller/main.go", module + "pkg/controller/vm/vm_controller.go"},
		Program: module + "cmd/virtualization-controller",
		Args:    []string{"--leader-election=false"},
		Alone:   true, // the others import and store images
		Fakes:   "KubeVirt", StandIns: []string{"virt-controller", "virt-handler"},
		Cluster: cluster, Samples: samples, Scenarios: sync.OnceValue(realScenarios),
	}
}

// realScenarios converts the scenarios of the models for the real controller.
func realScenarios() (converted []operator.ProfileScenario) {
	for _, m := range models() {
		all, err := m.Scenarios()
		if err != nil {
			panic("deckhousecheckout: " + err.Error()) // the files are embedded
		}
		for _, sc := range all {
			sc.Distinct = distinct[sc.Name]
			converted = append(converted, sc)
		}
	}
	return converted
}

// models returns the scenarios of the pack's model, and those that need a part of the controller which the model lacks.
func models() []operator.Model {
	const startUp = 10 * time.Second           // the controller provisions the disk first
	additions, _ := fs.Sub(files, "additions") // the name is valid
	return []operator.Model{{
		Files: scenarios.FS, Dir: "deckhouse", Additions: additions, StartUp: startUp,
		// A limit on the model's writes does not count those of the controllers for disks, classes and addresses.
		Replacements: []string{"verb: write, atMost", "verb: write, kind: " + deckhouse.VirtualMachine + ", atMost"},
		Searched:     []string{"node-selector-edited-after", "class-node-selector-edited-after"},
	}, {
		Files: files, Dir: "scenarios", Additions: additions, StartUp: startUp,
		Searched: []string{"run-policy-changed", "vm-migrated"},
	}}
}
