// Package ovncheckout lets vmreplay run Kube-OVN's whole controller from a checkout, with nothing written. It contains no
// Kube-OVN code.
package ovncheckout

import (
	"embed"
	"io/fs"
	"time"

	"github.com/vmreplay/vmreplay/scenarios"
	"github.com/vmreplay/vmreplay/sim/internal/operator/profile"
)

var (
	//go:embed main.go.txt
	binding string
	//go:embed samples.yaml.txt
	samples string
	//go:embed additions
	additions embed.FS
)

// Profile returns what the pack knows about a checkout of Kube-OVN.
func Profile() *profile.Profile {
	p := &profile.Profile{
		Product: "Kube-OVN",
		Marks:   []string{"cmd/controller/controller.go", "pkg/controller/kubevirt.go", "pkg/ovsdb/ovnnb/model.go", "pkg/ovsdb/ovnsb/model.go"},
		Program: "cmd/controller", Command: "kube-ovn-controller",
		Args:    []string{"--ovn-nb-addr=tcp:127.0.0.1:6641", "--ovn-sb-addr=tcp:127.0.0.1:6641"},
		Binding: binding, Module: "github.com/kubeovn/kube-ovn", Fakes: "the OVN databases and KubeVirt",
		Samples: samples,
	}
	var err error
	if p.Scenarios, err = model().Scenarios(); err != nil {
		panic("ovncheckout: " + err.Error()) // the files are embedded
	}
	return p
}

func model() *profile.Model {
	added, _ := fs.Sub(additions, "additions") // the name is valid
	return &profile.Model{
		Files: scenarios.FS, Dir: "ovn", Additions: added,
		StartUp:      20 * time.Second, // the controller looks for KubeVirt 10 s after its start
		Searched:     []string{"live-migration", "cancel-in-running", "target-pod-evicted"},
		Omitted:      []string{"stolen-lease"},                       // it fails with every variant, to show what the check leaderOnly detects
		Replacements: []string{`"kube-ovn-controller-2"`, `"pod-2"`}, // the identity of the second replica
	}
}
