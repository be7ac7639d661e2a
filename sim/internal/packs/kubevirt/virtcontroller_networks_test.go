package kubevirt_test

import (
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/clustertest"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/virtcontroller/launcher"
)

func TestLauncherAsksForTheMultusNetworks(t *testing.T) {
	const networks = `spec: {networks: [{name: main, multus: {networkName: flat, default: true}},
  {name: a, multus: {networkName: side}}, {name: b, multus: {networkName: infra/storage}}], `
	s := clustertest.New(t, facts.Kinds())
	o, err := s.API.Load(clustertest.Content(t, strings.Replace(vmi("vm", "Running", ""), "spec: {", networks, 1)))
	if err != nil {
		t.Fatal(err)
	}
	got := launcher.Render(facts.ReadVMI(o), facts.Compute, "").Annotations
	const want = `[{"name":"side","namespace":"default","interface":"podca978112ca1"},{"name":"storage","namespace":"infra","interface":"pod3e23e816003"}]`
	if got["k8s.v1.cni.cncf.io/networks"] != want || got["v1.multus-cni.io/default-network"] != "flat" {
		t.Errorf("want the default network flat and %s, got %v", want, got)
	}
}
