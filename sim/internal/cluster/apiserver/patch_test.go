package apiserver

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	jsonpatch "gopkg.in/evanphx/json-patch.v4"
	"k8s.io/apimachinery/pkg/types"
	"pgregory.net/rapid"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
)

func TestPatch(t *testing.T) {
	const vm = `
apiVersion: toys.example.com/v1
kind: Widget
metadata: {name: vm, namespace: default, labels: {a: "1", b: "2"}}
spec: {running: true, list: [1, 2], template: {spec: {nodeSelector: {zone: a}}}}
`
	for _, tc := range []struct {
		name, pt, patch string
		want            map[string]any // expected spec after the patch
	}{
		{"merge changes one field", "application/merge-patch+json", `{"spec":{"running":false}}`,
			map[string]any{"running": false, "list": []any{int64(1), int64(2)}, "template": map[string]any{"spec": map[string]any{"nodeSelector": map[string]any{"zone": "a"}}}}},
		{"merge removes by null, replaces lists", "application/merge-patch+json", `{"spec":{"running":null,"list":[3],"template":{"spec":{"nodeSelector":{"zone":null,"rack":"r"}}}}}`,
			map[string]any{"list": []any{int64(3)}, "template": map[string]any{"spec": map[string]any{"nodeSelector": map[string]any{"rack": "r"}}}}},
		{"merge makes objects without nulls", "application/merge-patch+json", `{"spec":{"template":{"new":{"x":1,"y":null}},"list":null}}`,
			map[string]any{"running": true, "template": map[string]any{"new": map[string]any{"x": int64(1)}, "spec": map[string]any{"nodeSelector": map[string]any{"zone": "a"}}}}},
		{"JSON patch", "application/json-patch+json", `[{"op":"test","path":"/spec/running","value":true},{"op":"replace","path":"/spec/running","value":false},{"op":"add","path":"/spec/list/-","value":3},{"op":"remove","path":"/spec/template"}]`,
			map[string]any{"running": false, "list": []any{int64(1), int64(2), int64(3)}}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			s, _ := newTestServer(t)
			before := mustCreate(t, s, vm)
			copied := string(kind.AppendJSON(nil, before.Content()))
			after, err := s.Patch(before.Ref(), types.PatchType(tc.pt), []byte(tc.patch), "")
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(tc.want, after.Content()["spec"]); diff != "" {
				t.Errorf("spec (-want +got):\n%s", diff)
			}
			if now := string(kind.AppendJSON(nil, before.Content())); now != copied {
				t.Errorf("the patch modified the earlier revision:\n%s\n%s", copied, now)
			}
			if again, err := s.Get(before.Ref()); err != nil || again != after {
				t.Errorf("want the patched revision to be stored, got %v, %v", again, err)
			}
		})
	}
}

// With fieldValidation=Strict, duplicate fields in the patch itself are rejected too.
func TestStrictPatch(t *testing.T) {
	s, _ := newTestServer(t)
	mustCreate(t, s, "{apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: default}}")
	for patch, want := range map[string]string{
		`{"data":{"a":"1","a":"2"}}`:                          `strict decoding error: duplicate field "data.a"`,
		`[{"op":"add","path":"/data","value":{},"op":"add"}]`: `strict decoding error: json patch duplicate field "[0].op"`,
	} {
		r := &engine.Request{Method: "PATCH", Path: "/api/v1/namespaces/default/configmaps/a?fieldValidation=Strict",
			Header: map[string]string{"Content-Type": string(types.MergePatchType)}, Body: []byte(patch)}
		if patch[0] == '[' {
			r.Header["Content-Type"] = string(types.JSONPatchType)
		}
		if got := s.Serve(r); got.Status != 422 || !strings.Contains(string(got.Body), strings.ReplaceAll(want, `"`, `\"`)) {
			t.Errorf("want 422 with %s, got %s", want, got.Body)
		}
	}
}

// merge must give the same results as the merge patch library that kube-apiserver uses.
func TestMergeAgreesWithLibrary(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		target, patch := jsonObject(t, "target", 3, false), jsonObject(t, "patch", 3, true)
		want, err := jsonpatch.MergePatch(kind.AppendJSON(nil, target), kind.AppendJSON(nil, patch))
		if err != nil {
			t.Fatal(err)
		}
		var wanted any
		if err := json.Unmarshal(want, &wanted); err != nil {
			t.Fatal(err)
		}
		var got any
		if err := json.Unmarshal(kind.AppendJSON(nil, jsonobj.MergePatch(target, patch)), &got); err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(wanted, got); diff != "" {
			t.Fatalf("target %s\npatch %s\n(-library +ours):\n%s", kind.AppendJSON(nil, target), kind.AppendJSON(nil, patch), diff)
		}
	})
}

// jsonObject generates a small object, which contains nulls only if nulls is set.
func jsonObject(t *rapid.T, label string, depth int, nulls bool) map[string]any {
	m := map[string]any{}
	for _, k := range rapid.SliceOfNDistinct(rapid.SampledFrom([]string{"a", "b", "c"}), 0, 3, rapid.ID[string]).Draw(t, label) {
		m[k] = jsonValue(t, label+"."+k, depth-1, nulls)
	}
	return m
}

func jsonValue(t *rapid.T, label string, depth int, nulls bool) any {
	kind := rapid.IntRange(0, 6).Draw(t, label+" kind")
	switch {
	case kind == 0 && nulls:
		return nil
	case kind <= 1:
		return rapid.Int64Range(-5, 5).Draw(t, label)
	case kind == 2:
		return rapid.String().Draw(t, label)
	case kind == 3:
		return rapid.Bool().Draw(t, label)
	case kind == 4:
		return []any{"x", rapid.Float64Range(-1, 1).Draw(t, label)}
	case depth > 0:
		return jsonObject(t, label, depth, nulls)
	}
	return "leaf"
}
