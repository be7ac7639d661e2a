// Package ovncheckout lets vmreplay run Kube-OVN's whole controller from a checkout, with nothing written. It contains no
// Kube-OVN code.
package ovncheckout

import (
	"embed"
	"io/fs"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/operator/profile"
)

var (
	//go:embed main.go.txt
	binding string
	//go:embed samples.yaml.txt
	samples string
	//go:embed scenarios
	scenarios embed.FS
)

// started is the time of the first event in every scenario. The controller looks for KubeVirt 10 s after its start.
const started = 20 * time.Second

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
	files, _ := fs.ReadDir(scenarios, "scenarios") // the folder is embedded, so reading cannot fail
	for _, file := range files {
		text, _ := fs.ReadFile(scenarios, "scenarios/"+file.Name())
		p.Scenarios = append(p.Scenarios, profile.Scenario{Name: strings.TrimSuffix(file.Name(), ".yaml"), Text: text, SearchFrom: started})
	}
	return p
}
