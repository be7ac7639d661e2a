package kubevirtcheckout

import (
	"embed"
	"sync"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/operator"
)

var (
	//go:embed samples.yaml.txt
	samples string
	//go:embed scenarios
	files embed.FS
)

// Profile returns what the pack knows about a checkout of KubeVirt.
func Profile() *operator.Profile {
	return &operator.Profile{
		Product:      "KubeVirt",
		Marks:        []string{"cmd/virt-controller/virt-controller.go", "pkg/virt-controller/watch/application.go"},
		Program:      "cmd/virt-controller",
		Kinds:        kinds,
		Namespace:    "kubevirt",
		Fakes:        "virt-handler, virt-api and CDI",
		ClusterFakes: []string{"virt-handler", "cdi"},
		Cluster:      cluster,
		Samples:      samples,
		Scenarios:    sync.OnceValue(scenarios),
		Known:        knownBugs,
		Neighbour:    operator.NeighbourRole{Name: "kubevirt", Plays: "virt-controller", Singletons: []string{"KubeVirt"}},
	}
}

func scenarios() []operator.ProfileScenario {
	m := operator.Model{
		Files: files, Dir: "scenarios",
		StartUp:  5 * time.Second, // the controller fills its caches and becomes the leader
		Common:   "given: {fixtures: [installation]}",
		Searched: []string{"vm-restarted", "live-migration", "migration-cancelled"},
	}
	all, err := m.Scenarios()
	if err != nil {
		panic("kubevirtcheckout: " + err.Error()) // the files are embedded
	}
	return all
}
