package packs_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/clustertest"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/packs/ovn/northbound"
)

// TestNorthboundChassis checks which chassis claims a port and on which chassis the port is installed.
func TestNorthboundChassis(t *testing.T) {
	plug := func(nodes ...string) func(*northbound.Chassis) {
		return func(c *northbound.Chassis) {
			for _, n := range nodes {
				c.Plug("vm.default", n)
			}
		}
	}
	for _, c := range []struct {
		name      string
		port      string // initial options and chassis of the port
		do        func(c *northbound.Chassis)
		claimed   string
		installed []string
	}{
		{"the first that is plugged claims it", "", plug("node-b", "node-a"), "node-b", []string{"node-b"}},
		{"without a request it stays where it is", "chassis: node-a", plug("node-b", "node-a"), "node-a", []string{"node-a"}},
		{"without a request the target waits", "chassis: node-a", func(c *northbound.Chassis) { plug("node-a", "node-b")(c) }, "node-a", []string{"node-a"}},
		{"requested on both, installed on both, claimed by the first", "{options: {requested-chassis: 'node-a,node-b'}, chassis: node-a}",
			plug("node-b", "node-a"), "node-a", []string{"node-a", "node-b"}},
		{"requested on the target alone", "{options: {requested-chassis: node-b}, chassis: node-a}",
			plug("node-a", "node-b"), "node-b", []string{"node-b"}},
		{"requested where it is not plugged", "{options: {requested-chassis: node-b}, chassis: node-a}", plug("node-a"), "node-a", nil},
		{"unplugged, the next one takes it", "chassis: node-a", func(c *northbound.Chassis) {
			plug("node-a", "node-b")(c)
			c.Unplug("vm.default", "node-a")
		}, "node-b", []string{"node-b"}},
		{"unplugged everywhere, the row stays", "chassis: node-a", func(c *northbound.Chassis) {
			plug("node-a")(c)
			c.Unplug("vm.default", "node-a")
		}, "node-a", nil},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := clustertest.New(t, []apiserver.Resource{northbound.Resource()})
			content := map[string]any{}
			if c.port != "" {
				content = clustertest.Content(t, c.port)
			}
			content["apiVersion"], content["kind"] = northbound.APIVersion, northbound.Kind
			content["metadata"] = map[string]any{"name": "vm.default"}
			content["externalIDs"] = map[string]any{"pod": "default/vm"}
			if _, err := s.API.Load(content); err != nil {
				t.Fatal(err)
			}
			chassis, err := northbound.NewChassis(s.Host())
			if err != nil {
				t.Fatal(err)
			}
			if chassis.Installed("vm.default", "node-a") {
				t.Error("want nothing installed before anything is seen")
			}
			s.Engine.Advance(time.Second)
			if diff := cmp.Diff([]string{"vm.default"}, chassis.PortsOf("default/vm")); diff != "" {
				t.Errorf("ports (-want +found):\n%s", diff)
			}
			c.do(chassis)
			s.Engine.Advance(2 * time.Second)
			if got := fakekit.String(s.Object(northbound.Kind, "vm.default"), "chassis"); got != c.claimed {
				t.Errorf("want it claimed by %q, found %q", c.claimed, got)
			}
			var installed []string
			for _, n := range []string{"node-a", "node-b"} {
				if chassis.Installed("vm.default", n) {
					installed = append(installed, n)
				}
			}
			if diff := cmp.Diff(c.installed, installed); diff != "" {
				t.Errorf("installed (-want +found):\n%s", diff)
			}
		})
	}
}

// TestNorthboundOnChange checks that the callback runs once the ovn-controllers have seen a change.
func TestNorthboundOnChange(t *testing.T) {
	s := clustertest.New(t, []apiserver.Resource{northbound.Resource()})
	s.Load(twoPorts)
	chassis, err := northbound.NewChassis(s.Host())
	if err != nil {
		t.Fatal(err)
	}
	var notified []string
	chassis.OnChange(func() { notified = append(notified, fmt.Sprint(s.Engine.Elapsed())) })
	s.At(time.Second, "set", func() {
		if _, err := northbound.NewDB(s.API).Call(northbound.OpSetMigrateOptions, []string{"vm.default", "node-a", "node-b"}); err != nil {
			t.Error(err)
		}
	})
	s.Engine.Advance(time.Minute)
	if diff := cmp.Diff([]string{"2ms", "2ms", "1.002s"}, notified); diff != "" {
		t.Errorf("notified (-want +found):\n%s", diff)
	}
}
