package apiserver

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/types"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

const scaledWidgetCRD = `{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: widgets.example.com},
  spec: {group: example.com, names: {kind: Widget, plural: widgets}, scope: Namespaced, versions: [{name: v1, served: true, storage: true,
    subresources: {scale: {specReplicasPath: .spec.size, statusReplicasPath: .status.size}},
    schema: {openAPIV3Schema: {type: object, properties: {spec: {type: object, properties: {size: {type: integer}}}}}}}]}}`

// A scaleApply is one apply of a Scale, with the status and a part of the body of its response.
type scaleApply struct {
	options, fields string
	status          int
	want            string
}

func (c scaleApply) check(t *testing.T, s *Server, parent string) {
	t.Helper()
	r := s.Serve(&engine.Request{
		Method: http.MethodPatch,
		Path:   parent + "/scale?fieldManager=" + c.options,
		Header: map[string]string{"Content-Type": string(types.ApplyPatchType), "X-Remote-User": "admin"},
		Body:   []byte("{apiVersion: autoscaling/v1, kind: Scale, " + c.fields + "}"),
	})
	if r.Status != c.status || !strings.Contains(string(r.Body), c.want) {
		t.Errorf("%s: %v: got %d %s", parent, c, r.Status, r.Body)
	}
}

func TestApplyOfScaleSharesOwnersWithItsParent(t *testing.T) {
	bare, _ := NewBare(Options{}, nil)
	for _, s := range []*Server{New(Options{}), bare} {
		mustCreate(t, s, scaledWidgetCRD)
		mustCreate(t, s, `{apiVersion: example.com/v1, kind: Widget, metadata: {name: a, namespace: default}, spec: {size: 2}}`)
		mustCreate(t, s, `{apiVersion: v1, kind: ReplicationController, metadata: {name: a, namespace: default},
		  spec: {replicas: 2, template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: i}]}}}}`)
		scaleApply{"one", "spec: {replicas: 3}", 409, `conflict with \"cluster\"`}.check(t, s, widgetsPath+"/a")
		scaleApply{"one", "spec: {replicas: 2}", 200, `"replicas":2`}.check(t, s, widgetsPath+"/a")
		scaleApply{"one&force=true", "spec: {replicas: 3}", 500, "failed to convert new object"}.check(t, s, widgetsPath+"/a")

		const parent = "/api/v1/namespaces/default/replicationcontrollers/a"
		for _, c := range []scaleApply{
			{"one", "spec: {replicas: 3}", 409, `conflict with \"cluster\"`},
			{"one&force=true", "spec: {replicas: 3}", 200, `"replicas":3`},
			{"two", "spec: {replicas: 4}", 409, `conflict with \"one\" with subresource \"scale\"`},
			{"two&force=true&dryRun=All", "spec: {replicas: 4}", 200, `"replicas":4`},
			{"one", "spec: {replicas: -1}", 422, "Invalid value"},
			{"one", "spec: {other: 1}", 500, "field not declared in schema"},
			{"one", "metadata: {name: b}", 400, "does not match the name on the URL"},
			{"one", `metadata: {resourceVersion: "1"}`, 409, "has been modified"},
		} {
			c.check(t, s, parent)
		}
		var got map[string]any
		response := s.Serve(&engine.Request{Method: http.MethodGet, Path: parent, Header: map[string]string{"X-Remote-User": "admin"}})
		if err := json.Unmarshal(response.Body, &got); err != nil {
			t.Fatal(err)
		}
		want := "map[f:spec:map[f:replicas:map[]]] manager:one operation:Apply subresource:scale]"
		if jsonmap.Child(got, "spec")["replicas"] != 3.0 || !strings.Contains(fmt.Sprint(got), want) {
			t.Errorf("want 3 replicas and the owner %s, got %v", want, got)
		}
	}
}

func TestApplyOfScaleNeedsAParentAndReplicas(t *testing.T) {
	s := New(Options{})
	mustCreate(t, s, scaledWidgetCRD)
	scaleApply{"one", "spec: {replicas: 1}", 404, "not found"}.check(t, s, widgetsPath+"/a")
	mustCreate(t, s, `{apiVersion: example.com/v1, kind: Widget, metadata: {name: a, namespace: default}}`)
	scaleApply{"one", "metadata: {name: a}", 400, "cannot be empty"}.check(t, s, widgetsPath+"/a")
	scaleApply{"one&force=true", "spec: {replicas: 1}", 500, "failed to convert new object"}.check(t, s, widgetsPath+"/a")
}
