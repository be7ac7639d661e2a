package ovncheckout

import (
	"embed"
	"io/fs"
	"sync"
	"time"

	"github.com/vmreplay/vmreplay/scenarios"
	"github.com/vmreplay/vmreplay/sim/internal/operator"
	"github.com/vmreplay/vmreplay/sim/internal/packs/internal/ovncni"
)

var (
	//go:embed main.go.txt
	binding string
	//go:embed samples.yaml.txt
	samples string
	//go:embed cluster.yaml.txt
	cluster string
	//go:embed additions scenarios
	files embed.FS
)

// startUp is the time after which the controller is ready. It looks for KubeVirt 10 s after its start.
const startUp = 20 * time.Second

// Profile returns what the pack knows about a checkout of Kube-OVN.
func Profile() *operator.Profile {
	return &operator.Profile{
		Product: "Kube-OVN",
		Marks:   []string{"cmd/controller/controller.go", "pkg/controller/kubevirt.go", northboundModel, southboundModel},
		Program: "cmd/controller", Command: "kube-ovn-controller",
		Args:    []string{"--ovn-nb-addr=tcp:127.0.0.1:6641", "--ovn-sb-addr=tcp:127.0.0.1:6641"},
		Binding: binding, Module: "github.com/kubeovn/kube-ovn", Fakes: "the OVN databases and KubeVirt",
		Cluster: func(string) string { return cluster },
		Tables:  tables, Samples: samples, Scenarios: sync.OnceValue(realScenarios),
		ScenarioNamespace: "kube-system",
		Known:             knownBugs,
		Neighbour: operator.NeighbourRole{
			Name: "kube-ovn", Plays: "kube-ovn", Process: "kube-ovn-controller",
			StartUp: startUp, Replacements: models()[0].Replacements, Fakes: []string{ovncni.Name, "ovn"},
		},
	}
}

// realScenarios converts the scenarios of the models for the real controller.
func realScenarios() (converted []operator.ProfileScenario) {
	for _, m := range models() {
		all, err := m.Scenarios()
		if err != nil {
			panic("ovncheckout: " + err.Error()) // the files are embedded
		}
		converted = append(converted, all...)
	}
	return converted
}

// models returns the scenarios of the pack's model, and those that need a part of the controller which the model lacks.
func models() []operator.Model {
	additions, _ := fs.Sub(files, "additions") // the name is valid
	return []operator.Model{{
		Files: scenarios.FS, Dir: "ovn", Additions: additions, StartUp: startUp,
		Searched: []string{"live-migration", "cancel-in-running", "target-pod-evicted"},
		Omitted:  []string{"stolen-lease"}, // it fails with every variant, to show what the check leaderOnly detects
		Replacements: []string{
			`"kube-ovn-controller-2"`, `"pod-2"`, // the identity of the second replica
			"kubelet, ovn", "kubelet, " + ovncni.Name + ", ovn", // unlike the model, the real controller allocates addresses
		},
	}, {
		Files: files, Dir: "scenarios", Additions: additions, StartUp: startUp,
	}}
}
