package packs_test

import (
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/clustertest"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/implemented"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/packs/internal/ovsdbstore"
)

const gates = `{"name": "OVN_Northbound", "tables": {
	"NB_Global": {"maxRows": 1, "isRoot": true, "columns": {"nb_cfg": {"type": "integer"}}},
	"Gate": {"isRoot": true, "columns": {
		"name": {"type": "string"},
		"open": {"type": {"key": "boolean", "min": 0, "max": 1}},
		"last_rule": {"type": {"key": {"type": "uuid", "refTable": "Rule", "refType": "weak"}, "min": 0, "max": 1}},
		"lanes": {"type": {"key": "integer", "value": {"type": "uuid", "refTable": "Rule"}, "min": 0, "max": "unlimited"}},
		"rules": {"type": {"key": {"type": "uuid", "refTable": "Rule"}, "min": 0, "max": "unlimited"}}}},
	"Rule": {"columns": {"match": {"type": "string"}}}}}`

const denyRule = "kind: Rule, metadata: {name: deny}, match: any"

func givenRow(t *testing.T, fields string) map[string]any {
	return clustertest.Content(t, "{apiVersion: ovn.vmreplay/v1, "+fields+"}")
}

func TestStoreStartsWithRowsOfAnyTable(t *testing.T) {
	api, _ := serverWithTables(t, gates)
	for _, fields := range []string{
		denyRule,
		"kind: Gate, metadata: {name: east}, open: false, rules: [deny], lastRule: deny, lanes: {'7': deny}",
		"kind: NBGlobal, metadata: {name: global}, nbCfg: 4",
	} {
		if _, err := api.Load(givenRow(t, fields)); err != nil {
			t.Fatal(err)
		}
	}
	store := ovsdbstore.New(api)
	rows, err := store.Call("rows", nil)
	if err != nil || strings.Count(string(rows), `"UUID"`) != 3 {
		t.Fatalf("want three rows, found %s, %v", rows, err)
	}
	const id = "00000000-0000-4000-8000-000000000003"
	const rule = `["uuid","` + id + `"]`
	wantLines(t, string(rows), `{"nb_cfg":4}`, id+`","Columns":{"match":"any"}`,
		`{"lanes":["map",[[7,`+rule+`]]],"last_rule":`+rule+`,"name":"east","open":false,"rules":["set",[`+rule+`]]}`)

	gate, err := api.Get(engine.Ref{Kind: "Gate", Name: "east"})
	if err != nil || jsonobj.String(gate.Content(), "lastRule") != "deny" {
		t.Errorf("want the rule to keep the scenario's name, found %v, %v", gate, err)
	}
	if _, err := store.Call("transact", []string{"", "", "[" + row("Rule", id, "") + "]"}); err != nil || len(api.List("Rule", "")) > 0 {
		t.Errorf("want the object deleted with its row, found %v, %v", api.List("Rule", ""), err)
	}
}

func TestBadGivenRows(t *testing.T) {
	crds, err := ovsdbstore.Definitions([]byte(gates))
	if err != nil {
		t.Fatal(err)
	}
	check := implemented.OfSystem(ovsdbstore.System).CheckRows
	const gate = "kind: Gate, metadata: {name: east}, "
	for want, rows := range map[string][]string{
		`the kind Rule under given (deny), found "allow"`: {gate + "rules: [deny, allow]", denyRule},
		"holds the Rule deny, found none":                 {denyRule, gate + "lastRule: deny"},
		`expected an integer as the key, found "left"`:    {gate + "lanes: {left: deny}", denyRule},
		`expected the metadata.name "a_b"`:                {gate + "name: a/b"},
		`expected the metadata.name "global"`:             {"kind: NBGlobal, metadata: {name: mine}"},
		`unknown column "opne"`:                           {gate + "opne: true"},
		`the type boolean, found "yes"`:                   {gate + "open: 'yes'"},
		`the type array, found "deny"`:                    {gate + "rules: deny", denyRule},
		"run vmreplay init again":                         {"kind: AddressSet, metadata: {name: mine}"},
	} {
		var objects []map[string]any
		for _, fields := range rows {
			objects = append(objects, givenRow(t, fields))
		}
		if got := check(crds, objects); len(got) != 1 || got[0].Object != 0 || !strings.Contains(got[0].Message, want) {
			t.Errorf("want one problem of the first row with %q, found %v", want, got)
		}
	}
}
