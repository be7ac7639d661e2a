package deckhousecheckout

import (
	"embed"
	"io/fs"
	"strings"
	"sync"
	"time"

	"github.com/vmreplay/vmreplay/scenarios"
	"github.com/vmreplay/vmreplay/sim/internal/operator"
	"github.com/vmreplay/vmreplay/sim/internal/packs/deckhouse"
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

// startUp is the time after which the controller is ready. It provisions the disk first.
const startUp = 10 * time.Second

// distinct holds the Distinct checks of each scenario. The controller detects the two changes in different places.
var distinct = map[string][]string{"node-selector-edited-after": {"starts"}, "class-node-selector-edited-after": {"starts"}}

// Profiles returns what the pack knows about the checkouts of Deckhouse Virtualization. The last profile fits all of them.
func Profiles() []*operator.Profile {
	return []*operator.Profile{profile(ownStorage), profile(cdiStorage)}
}

func profile(s storage) *operator.Profile {
	marks := []string{module + "cmd/virtualization-controller/main.go", module + "pkg/controller/vm/vm_controller.go"}
	return &operator.Profile{
		Product:      "Deckhouse Virtualization",
		Marks:        append(marks, s.marks...),
		Program:      module + "cmd/virtualization-controller",
		Args:         []string{"--leader-election=false"},
		Variables:    map[string]string{"DVCR_TOKEN_PRIVATE_KEY": tokenKey()},
		Alone:        true, // the others import and store images
		Fakes:        "KubeVirt",
		ClusterFakes: []string{"virt-controller", "virt-handler"},
		Cluster:      func(string) string { return strings.Join([]string{s.crds, cluster, s.storageProfile}, "---\n") },
		Samples:      samples,
		Scenarios:    sync.OnceValue(func() []operator.ProfileScenario { return realScenarios(s) }),
		Neighbour: operator.NeighbourRole{
			Name: "deckhouse", Plays: "deckhouse", Process: "virtualization-controller", Singletons: []string{"KubeVirt"},
			StartUp: startUp, Replacements: append(models()[0].Replacements, s.replacements...), Fakes: []string{"volumes"},
		},
	}
}

// realScenarios converts the scenarios of the models for the real controller.
func realScenarios(s storage) (converted []operator.ProfileScenario) {
	for _, m := range models() {
		m.Common = "given: {objects: [" + s.storageProfile + "]}"
		m.Replacements = append(m.Replacements, s.replacements...)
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
	additions, _ := fs.Sub(files, "additions") // the name is valid
	return []operator.Model{{
		Files: scenarios.FS, Dir: "deckhouse", Additions: additions, StartUp: startUp,
		Replacements: []string{
			// A limit on the model's writes does not count those of the controllers for disks, classes and addresses.
			"verb: write, atMost", "verb: write, kind: " + deckhouse.VirtualMachine + ", atMost",
			// These cores must fit no node. A controller that hot-plugs CPUs sets no CPU request, so the fake of KubeVirt
			// requests a tenth of the cores.
			"cores: 64", "cores: 248",
			// The model's only pods are launchers. A controller that hot-plugs a VM's disks causes attachment pods too.
			"pods()", `pods().filter(p, p.metadata.name.startsWith("virt-launcher-"))`,
		},
		Searched: []string{"node-selector-edited-after", "class-node-selector-edited-after"},
	}, {
		Files: files, Dir: "scenarios", Additions: additions, StartUp: startUp,
		Searched: []string{"run-policy-changed", "vm-migrated"},
	}}
}
