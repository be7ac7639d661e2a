package packs_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/clustertest"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/packs/ovn/northbound"
)

const twoPorts = `
apiVersion: ovn.vmreplay/v1
kind: LogicalSwitchPort
metadata: {name: vm.default}
externalIDs: {pod: default/vm, ls: ovn-default}
chassis: node-a
---
apiVersion: ovn.vmreplay/v1
kind: LogicalSwitchPort
metadata: {name: other.default}
externalIDs: {pod: default/other, ls: ovn-default}
options: {requested-chassis: node-c, arp_proxy: "true"}
`

const vmRow = `[{"name":"vm.default","externalIDs":{"ls":"ovn-default","pod":"default/vm"},"chassis":"node-a"}]`

// TestNorthboundCall checks the effect of each operation on a port (kube-ovn.md#ports).
func TestNorthboundCall(t *testing.T) {
	type call struct {
		op   string
		args []string
	}
	set := call{northbound.OpSetMigrateOptions, []string{"vm.default", "node-a", "node-b"}}
	for _, c := range []struct {
		name    string
		calls   []call
		options map[string]any // expected options of port vm.default after the calls
		answer  string         // expected result of the last call
		err     string         // expected error of the last call
		writes  uint64
	}{
		{name: "list by external id", calls: []call{{northbound.OpList, []string{"pod=default/vm"}}}, answer: vmRow},
		{name: "list by two external ids", calls: []call{{northbound.OpList, []string{"ls=ovn-default", "pod=default/vm"}}}, answer: vmRow},
		{name: "list of nothing", calls: []call{{northbound.OpList, []string{"pod=default/none"}}}, answer: "[]"},
		{name: "list without a value", calls: []call{{northbound.OpList, []string{"pod"}}}, err: `ovn-nb list: want external ids as key=value, found "pod"`},
		{name: "set", calls: []call{set}, writes: 1,
			options: map[string]any{"requested-chassis": "node-a,node-b", "activation-strategy": "rarp"}},
		{name: "set twice writes once", calls: []call{set, set}, writes: 1,
			options: map[string]any{"requested-chassis": "node-a,node-b", "activation-strategy": "rarp"}},
		{name: "reset to the target", calls: []call{set, {northbound.OpResetMigrateOptions, []string{"vm.default", "node-b"}}}, writes: 2,
			options: map[string]any{"requested-chassis": "node-b"}},
		{name: "reset of what was never set", calls: []call{{northbound.OpResetMigrateOptions, []string{"vm.default", "node-b"}}}},
		{name: "clean", calls: []call{set, {northbound.OpCleanMigrateOptions, []string{"vm.default"}}}, writes: 2, options: map[string]any{}},
		{name: "clean of what was never set", calls: []call{{northbound.OpCleanMigrateOptions, []string{"vm.default"}}}},
		{name: "delete", calls: []call{{northbound.OpDelete, []string{"vm.default"}}, {northbound.OpDelete, []string{"vm.default"}}, {northbound.OpList, []string{"pod=default/vm"}}},
			answer: "[]", writes: 1},
		{name: "unknown port", calls: []call{{northbound.OpCleanMigrateOptions, []string{"none"}}},
			err: `ovn-nb clean-migrate-options none: no logical switch port "none": the database has other.default, vm.default`},
		{name: "unknown operation", calls: []call{{"drop", nil}}, err: `ovn-nb: no operation "drop": want one of list, list-address-sets, list-port-groups, add-to-address-set, add-to-port-group, clean-migrate-options, create-address-set, create-port-group, delete, delete-address-set, delete-port-group, remove-from-address-set, remove-from-port-group, reset-migrate-options, set-migrate-options`},
		{name: "arguments missing", calls: []call{{northbound.OpSetMigrateOptions, []string{"vm.default"}}},
			err: `ovn-nb set-migrate-options: want 3 arguments (port, source, target), found 1: ["vm.default"]`},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := clustertest.New(t, []apiserver.Resource{northbound.Resource()})
			s.Load(twoPorts)
			before := s.API.Version()
			db := northbound.NewDB(s.API)
			var answer []byte
			var err error
			for _, one := range c.calls {
				answer, err = db.Call(one.op, one.args)
			}
			if diff := cmp.Diff(c.answer, string(answer)); diff != "" {
				t.Errorf("answer (-want +found):\n%s", diff)
			}
			text := ""
			if err != nil {
				text = err.Error()
			}
			if diff := cmp.Diff(c.err, text); diff != "" {
				t.Errorf("error (-want +found):\n%s", diff)
			}
			if diff := cmp.Diff(c.options, fakekit.Map(s.Object(northbound.Kind, "vm.default"), "options")); diff != "" {
				t.Errorf("options (-want +found):\n%s", diff)
			}
			if got := s.API.Version() - before; got != c.writes {
				t.Errorf("want %d writes, found %d", c.writes, got)
			}
		})
	}
}

func TestCallOnEmptyDatabase(t *testing.T) {
	_, err := northbound.NewDB(clustertest.New(t, []apiserver.Resource{northbound.Resource()}).API).Call(northbound.OpCleanMigrateOptions, []string{"none"})
	if err == nil || !strings.HasSuffix(err.Error(), "the database has none") {
		t.Errorf("want an error that says that the database has none, found %v", err)
	}
}

func TestNorthboundIsRead(t *testing.T) {
	for op, want := range map[string]bool{northbound.OpList: true, northbound.OpSetMigrateOptions: false, northbound.OpResetMigrateOptions: false, northbound.OpCleanMigrateOptions: false} {
		if got := northbound.IsRead(op); got != want {
			t.Errorf("%s: want %v, found %v", op, want, got)
		}
	}
}
