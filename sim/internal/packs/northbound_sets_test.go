package packs_test

import (
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/clustertest"
	"github.com/vmreplay/vmreplay/sim/internal/packs/ovn/northbound"
)

func TestNorthboundSets(t *testing.T) {
	s := clustertest.New(t, northbound.Resources())
	for _, port := range []string{"a", "b"} {
		s.Load("{apiVersion: ovn.vmreplay/v1, kind: LogicalSwitchPort, metadata: {name: " + port + "}}")
	}
	for _, step := range [][2]string{ // a call, and its expected result or error
		{"add-to-port-group web a", `ovn-nb add-to-port-group web: portgroups.ovn.vmreplay "web" not found`},
		{"create-port-group web"}, {"add-to-port-group web b"}, {"add-to-port-group web a"}, {"add-to-port-group web a"}, {"create-port-group web"},
		{"add-to-port-group web c", `ovn-nb add-to-port-group web: no logical switch port "c": the database has a, b`},
		{"list-port-groups", `{"web":["a","b"]}`},
		{"delete a"}, {"list-port-groups", `{"web":["b"]}`},
		{"remove-from-port-group web b"}, {"list-port-groups", `{"web":[]}`},
		{"create-address-set web_ip4"}, {"add-to-address-set web_ip4 10.0.0.0/8"}, {"list-address-sets", `{"web_ip4":["10.0.0.0/8"]}`},
		{"delete-address-set web_ip4"}, {"delete-address-set web_ip4"}, {"list-address-sets", `{}`},
	} {
		words := strings.Fields(step[0])
		answer, err := northbound.NewDB(s.API).Call(words[0], words[1:])
		if err != nil {
			answer = []byte(err.Error())
		}
		if string(answer) != step[1] {
			t.Errorf("%s: want %q, got %q", step[0], step[1], answer)
		}
	}
}
