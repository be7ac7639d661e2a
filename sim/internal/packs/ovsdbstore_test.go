package packs_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/clustertest"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/packs/internal/ovsdbstore"
	"github.com/vmreplay/vmreplay/sim/internal/packs/ovn/northbound"
)

const twoStoredPorts = `
{apiVersion: ovn.vmreplay/v1, kind: LogicalSwitchPort, metadata: {name: vm.default}, externalIDs: {pod: default/vm}, chassis: node-a}
---
{apiVersion: ovn.vmreplay/v1, kind: LogicalSwitchPort, metadata: {name: other.default}, options: {requested-chassis: node-c}}
`

func portRow(uuid, name, more string) string {
	return `{"Database":"OVN_Northbound","Table":"Logical_Switch_Port","UUID":"` + uuid + `","Columns":{"name":"` + name + `"` + more + `}`
}

func TestStoreKeepsRowsAndCopiesPorts(t *testing.T) {
	s := clustertest.New(t, []apiserver.Resource{northbound.Resource()})
	store := ovsdbstore.New(s.API)
	call := func(op string, args ...string) string {
		t.Helper()
		answer, err := store.Call(op, args)
		if err != nil {
			t.Fatal(err)
		}
		return string(answer)
	}
	call("rows")
	s.Load(twoStoredPorts)
	call("transact", "vm.default", "first", "["+portRow("a", "vm.default", "")+"},"+portRow("b", "new.default", "")+"}]")
	replaced := portRow("c", "vm.default", `,"options":["map",[["requested-chassis","node-b"]]]`) + "}"
	call("transact", "vm.default", "second", "["+replaced+","+portRow("a", "vm.default", "")+`,"Deleted":true},`+portRow("b", "new.default", "")+`,"Deleted":true}]`)

	port := s.Object(northbound.Kind, "vm.default")
	if diff := cmp.Diff(map[string]any{"requested-chassis": "node-b"}, fakekit.Map(port, "options")); diff != "" || port["chassis"] != "node-a" || port["externalIDs"] != nil {
		t.Errorf("want the row's options and the old chassis, found %v", port)
	}
	if n := len(s.API.List(northbound.Kind, "")); n != 2 {
		t.Errorf("want the deleted port gone, found %d ports", n)
	}
	if rows := call("rows"); strings.Count(rows, `"UUID"`) != 2 || !strings.Contains(rows, "NB_Global") || !strings.Contains(rows, replaced) {
		t.Errorf("want the global row and the new port, found %s", rows)
	}
	if first, other := call("stored", "first"), call("stored", "other"); first != "true" || other != "false" {
		t.Errorf("want only the first transaction stored, found %s and %s", first, other)
	}
}

func TestStoreStartsWithTheGivenPorts(t *testing.T) {
	s := clustertest.New(t, []apiserver.Resource{northbound.Resource()})
	s.Load(twoStoredPorts)
	rows, err := ovsdbstore.New(s.API).Call("rows", nil)
	for _, want := range []string{
		`"external_ids":["map",[["ls","ovn-default"],["pod","default/vm"],["vendor","kube-ovn"]]],"name":"vm.default"`,
		`"name":"other.default","options":["map",[["requested-chassis","node-c"]]]`,
		`"name":"ovn-default","ports":["set",[["uuid","00000000-0000-4000-8000-000000000002"],["uuid","00000000-0000-4000-8000-000000000003"]]]`,
	} {
		if err != nil || !strings.Contains(string(rows), want) {
			t.Errorf("want %s, found %s, %v", want, rows, err)
		}
	}
}

func TestStoreRegistersEachNodeOnce(t *testing.T) {
	s := clustertest.New(t, []apiserver.Resource{northbound.Resource()})
	s.Load("{apiVersion: v1, kind: Node, metadata: {name: early}}")
	store := ovsdbstore.New(s.API)
	first, err := store.Call("rows", nil)
	if err != nil || !strings.Contains(string(first), `"hostname":"early"`) || fakekit.String(s.Object("Node", "early"), "metadata", "annotations", "ovn.kubernetes.io/chassis") != "early" {
		t.Fatalf("want a chassis that the node names, found %s, %v", first, err)
	}
	s.Load("{apiVersion: v1, kind: Node, metadata: {name: late}}")
	reply, _ := store.Call("transact", []string{"", "first", "[]"})
	if !strings.Contains(string(reply), `"hostname":"late"`) || strings.Contains(string(reply), "early") {
		t.Errorf("want only the chassis of the new node, found %s", reply)
	}
	if next, _ := store.Call("transact", []string{"", "second", "[]"}); string(next) != "null" {
		t.Errorf("want no further chassis, found %s", next)
	}
	if again, _ := store.Call("added", []string{"first"}); string(again) != string(reply) {
		t.Errorf("want the lost reply again, found %s", again)
	}
}

func TestStoreRejectsBadCalls(t *testing.T) {
	store := ovsdbstore.New(clustertest.New(t, []apiserver.Resource{northbound.Resource()}).API)
	for want, args := range map[string][]string{
		"found transact with 1 arguments":      {"vm"},
		"expected a list of rows":              {"vm", "id", "{"},
		"expected a map in the column options": {"vm", "id", "[" + portRow("a", "vm", `,"options":"none"`) + "}]"},
	} {
		if _, err := store.Call("transact", args); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: want an error with %q, found %v", args, want, err)
		}
	}
	if stored, _ := store.Call("stored", []string{"id"}); string(stored) != "false" {
		t.Errorf("want no rejected transaction stored, found %s", stored)
	}
}
