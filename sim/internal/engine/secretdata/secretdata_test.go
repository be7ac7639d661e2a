package secretdata

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/statetest"
)

func TestContentHidesValuesAndKeepsTheRest(t *testing.T) {
	const applied = `"kubectl.kubernetes.io/last-applied-configuration"`
	for _, c := range []struct{ name, kind, fields, want string }{
		{"data", Kind, `data: {a: hunter2}, type: Opaque`, `"data":{"a":"(hidden)"}`},
		{"stringData", Kind, `stringData: {a: hunter2}`, `"stringData":{"a":"(hidden)"}`},
		{"data that is no map", Kind, `data: hunter2`, `"data":"(hidden)"`},
		{"last-applied", Kind, `metadata: {annotations: {` + applied + `: "hunter2, cut off", team: red}}`, `"team":"red"`},
		{"another tool's copy", Kind, `metadata: {annotations: {original: '{"data":{"a":"hunter2"}}', spec: '{"size":1}'}}`, `"spec":"{\"size\":1}"`},
		{"a label", Kind, `metadata: {labels: {data: public}}`, `"data":"public"`},
		{"embedded", "Work", `manifests: [{kind: Secret, data: {a: hunter2}}, {kind: ConfigMap, data: {a: public}}]`, `"a":"public"`},
		{"embedded and applied", "Work", `metadata: {annotations: {` + applied + `: '{"items":[{"kind":"Secret","data":{"a":"hunter2"}}]}'}}`, Hidden},
		{"another kind", "ConfigMap", `data: {a: public}, metadata: {annotations: {` + applied + `: '{"data":{"a":"public"}}'}}`, `\"a\":\"public\"`},
	} {
		change := new(statetest.ObjectStore).Write(t, c.kind, "one", c.fields)
		before, _ := json.Marshal(change.After.Content())
		got, _ := json.Marshal(new(Hider).Content(change.Ref, change.After))
		if strings.Contains(string(got), "hunter2") || !strings.Contains(string(got), c.want) {
			t.Errorf("%s: want %s and no password, got %s", c.name, c.want, got)
		}
		if after, _ := json.Marshal(change.After.Content()); string(after) != string(before) {
			t.Errorf("%s: the revision was modified to %s", c.name, after)
		}
	}
}

func TestAChangedValueGetsANumber(t *testing.T) {
	var store statetest.ObjectStore
	var h Hider
	for _, c := range []struct{ fields, want string }{
		{`data: {a: first, b: same}`, `{"a":"(hidden)","b":"(hidden)"}`},
		{`data: {a: second}`, `{"a":"(hidden, value 2)","b":"(hidden)"}`},
		{`data: {a: first}`, `{"a":"(hidden)","b":"(hidden)"}`},
	} {
		change := store.Write(t, Kind, "one", c.fields)
		if got, _ := json.Marshal(h.Content(change.Ref, change.After)["data"]); string(got) != c.want {
			t.Errorf("after %s: got %s, want %s", c.fields, got, c.want)
		}
	}
}

func TestBodies(t *testing.T) {
	for _, c := range []struct{ name, kind, body, want string }{
		{"an object", Kind, `{"data":{"a":"hunter2"},"n":12345678901234567890}`, `{"data":{"a":"(hidden)"},"n":12345678901234567890}`},
		{"a misspelled field", Kind, `{"StringData":{"a":"hunter2"}}`, `{"StringData":{"a":"(hidden)"}}`},
		{"a removal", Kind, `{"data":{"a":null}}`, `{"data":{"a":null}}`},
		{"a list", Kind, `{"items":[{"data":{"a":"hunter2"}}]}`, `{"items":[{"data":{"a":"(hidden)"}}]}`},
		{"YAML", Kind, "data: {a: hunter2}", ""},
		{"protobuf", Kind, "k8s\x00hunter2", ""},
		{"an admission review", "", `{"request":{"object":{"kind":"Secret","data":{"a":"hunter2"}}}}`, `{"request":{"object":{"data":{"a":"(hidden)"},"kind":"Secret"}}}`},
		{"another kind", "ConfigMap", `{"data": {"a": "Secret"}}`, `{"data": {"a": "Secret"}}`},
	} {
		request, response := Bodies(c.kind, &engine.Exchange{Method: "PUT", Body: []byte(c.body), Answer: []byte(c.body)})
		if string(request) != c.want || string(response) != c.want {
			t.Errorf("%s: got %s and %s, want %s", c.name, request, response, c.want)
		}
	}
}

func TestAJSONPatchAndItsErrorAreHidden(t *testing.T) {
	const patch = `[{"op":"add","path":"/data/a","value":"hunter2"},{"op":"test","path":"/data","value":{"a":"hunter2"}},
		{"op":"add","path":"/data/a/b","value":"hunter2"},{"op":"replace","path":"","value":{"data":{"a":"hunter2"}}},"hunter2",
		{"op":"add","path":"/metadata/annotations/kubectl.kubernetes.io~1last-applied-configuration","value":"hunter2"},
		{"op":"add","path":"/metadata/labels/team","value":"red"},{"op":"remove","path":"/data/b"}]`
	const status = `{"kind":"Status","reason":"Invalid","message":"patch: hunter2","details":{"causes":[{"message":"hunter2"}]}}`
	request, response := Bodies(Kind, &engine.Exchange{Method: "PATCH", Body: []byte(patch), Answer: []byte(status)})
	got := string(request) + string(response)
	for _, want := range []string{`"value":"red"`, `{"op":"remove","path":"/data/b"}`, `"value":{"a":"(hidden)"}`, `"reason":"Invalid"`} {
		if !strings.Contains(got, want) {
			t.Errorf("%s lacks %s", got, want)
		}
	}
	if strings.Contains(got, "hunter2") {
		t.Errorf("%s has the password", got)
	}
}

func TestField(t *testing.T) {
	data := map[string]any{"a": "hunter2"}
	for path, value := range map[string]any{
		"": map[string]any{"data": data}, "data": data, "data.a": "hunter2", `stringData["a.b"]`: "hunter2",
		"metadata.annotations": map[string]any{lastApplied: "hunter2"}, "metadata.annotations." + lastApplied: "hunter2",
	} {
		hidden, _ := json.Marshal(Field(engine.Ref{Kind: Kind}, path, value))
		public, _ := json.Marshal(Field(engine.Ref{Kind: "ConfigMap"}, path, value))
		if strings.Contains(string(hidden), "hunter2") || !strings.Contains(string(public), "hunter2") {
			t.Errorf("%q: got %s for a Secret and %s for a ConfigMap", path, hidden, public)
		}
	}
}
