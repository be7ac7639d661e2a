package packs_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/crd"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/clustertest"
	"github.com/vmreplay/vmreplay/sim/internal/packs/internal/ovsdbstore"
)

const walls = `{"name": "OVN_Northbound", "tables": {
	"NB_Global": {"maxRows": 1, "isRoot": true, "columns": {}},
	"Fire_Wall": {"isRoot": true, "columns": {
		"name": {"type": "string"},
		"rules": {"type": {"key": {"type": "uuid", "refTable": "Rule"}, "min": 0, "max": "unlimited"}}}},
	"Rule": {"columns": {
		"name": {"type": {"key": "string", "min": 0, "max": 1}},
		"match": {"type": "string"},
		"metadata": {"type": {"key": {"type": "integer"}}},
		"rate_limits": {"type": {"key": "string", "value": "integer", "min": 0, "max": "unlimited"}}}}}}`

// serverWithTables returns an API server with the kinds of a database schema.
func serverWithTables(t *testing.T, schema string) (*apiserver.Server, []apiserver.Resource) {
	t.Helper()
	crds, err := ovsdbstore.Definitions([]byte(schema))
	if err != nil {
		t.Fatal(err)
	}
	var kinds []apiserver.Resource
	for _, definition := range crds {
		text, _ := json.Marshal(definition)
		defined, err := crd.Read(text)
		if err != nil || !defined[0].Internal {
			t.Fatalf("want an internal kind from %s, got %v", text, err)
		}
		kinds = append(kinds, defined...)
	}
	return apiserver.New(apiserver.Options{Clock: clustertest.New(t, nil).Engine, Cluster: true, Resources: append(apiserver.Builtin(), kinds...)}), kinds
}

// objectsAfter returns the fields of all objects, by kind and name, after transactions on the schema walls.
func objectsAfter(t *testing.T, transactions ...[]string) map[string]any {
	t.Helper()
	api, kinds := serverWithTables(t, walls)
	store := ovsdbstore.New(api)
	for _, rows := range transactions {
		if _, err := store.Call("transact", []string{"", "", "[" + strings.Join(rows, ",") + "]"}); err != nil {
			t.Fatal(err)
		}
	}
	all := map[string]any{}
	for _, kind := range kinds {
		for _, o := range api.List(kind.Kind, "") {
			fields := maps.Clone(o.Content())
			maps.DeleteFunc(fields, func(name string, _ any) bool { return name == "apiVersion" || name == "kind" || name == "metadata" })
			all[kind.Kind+" "+o.Ref().Name] = fields
		}
	}
	return all
}

func row(table, uuid, columns string) string {
	return fmt.Sprintf(`{"Database":"OVN_Northbound","Table":%q,"UUID":%q,"Columns":{%s},"Deleted":%t}`, table, uuid, columns, columns == "")
}

func TestObjectsDependOnNeitherUUIDsNorHistory(t *testing.T) {
	const plain, labelled = `"match":"src == 10.1.0.0/16"`, `"match":"src == 10.1.0.0/16","name":["set",["x"]],"rate_limits":["map",[["in",5]]]`
	want := clustertest.Content(t, `
NBGlobal global: {}
FireWall East_1: {name: East/1, rules: ["East_1:src_10.1.0.0_16", "East_1:src_10.1.0.0_16~2"]}
FireWall west: {name: west, rules: ["west:any:7"]}
"Rule East_1:src_10.1.0.0_16": {match: src == 10.1.0.0/16, metadataColumn: 0, name: x, rateLimits: {in: 5}}
"Rule East_1:src_10.1.0.0_16~2": {match: src == 10.1.0.0/16, metadataColumn: 0, rateLimits: {}}
"Rule west:any:7": {match: any, metadataColumn: 7, rateLimits: {}}
`)
	west := []string{row("Fire_Wall", "w", `"name":"west","rules":["uuid","r"]`), row("Rule", "r", `"match":"any","metadata":7`)}
	east := row("Fire_Wall", "e", `"name":"East/1","rules":["set",[["uuid","a"],["uuid","b"]]]`)
	for name, history := range map[string][][]string{
		"direct": {west, {east, row("Rule", "a", plain), row("Rule", "b", labelled)}},
		"with detours": {
			{row("Fire_Wall", "e", `"name":"old","rules":["set",[["uuid","b"],["uuid","c"]]]`), row("Rule", "b", plain), row("Rule", "c", `"match":"none"`)},
			{east, row("Rule", "a", labelled), row("Rule", "c", "")}, west,
		},
	} {
		if diff := cmp.Diff(want, objectsAfter(t, history...)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

func TestDefinitionsRejectOtherText(t *testing.T) {
	for _, text := range []string{"", "{}", `{"name": "x", "tables": []}`} {
		if _, err := ovsdbstore.Definitions([]byte(text)); err == nil {
			t.Errorf("%q: want an error", text)
		}
	}
}
