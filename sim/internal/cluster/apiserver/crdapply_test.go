package apiserver

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/types"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/crd"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// An operator applies its CRD in every reconcile, whether or not the installation has created the CRD. The second
// round uses the results that the first one cached.
func TestApplyOfCRD(t *testing.T) {
	const fields = 2000
	var schema strings.Builder
	for i := range fields {
		fmt.Fprintf(&schema, `f%d: {type: integer, nullable: false, description: "<%d>"}, `, i, i) // storage drops the false
	}
	definition := strings.Replace(twoSchemas, "{owner:", "{"+schema.String()+"owner:", 1)
	defined, err := crd.Define(object(t, definition))
	if err != nil {
		t.Fatal(err)
	}
	starts := map[string]func(*testing.T) *Server{
		"absent": func(*testing.T) *Server { return New(Options{}) },
		"served": func(*testing.T) *Server { return New(Options{Resources: append(Builtin(), defined)}) },
		"created": func(t *testing.T) *Server {
			s := New(Options{})
			mustCreate(t, s, definition)
			return s
		},
	}
	apply := func(text string) *engine.Request {
		return &engine.Request{Method: http.MethodPatch, Path: crdsPath + "widgets.example.com?fieldManager=operator&force=true",
			Header: map[string]string{"Content-Type": string(types.ApplyPatchType)}, Body: []byte(text)}
	}
	for name, start := range starts {
		t.Run(name, func(t *testing.T) {
			for range 2 {
				s, same := start(t), apply(definition)
				if name == "absent" {
					mustAccept(t, s, same)
				}
				events := collect(mustAccept(t, s, &engine.Request{Method: http.MethodGet, Path: widgetsPath + "?watch=true"}).Watch)
				mustAccept(t, s, same)
				version := s.version
				allocations := testing.AllocsPerRun(2, func() {
					forgetNoOps(s) // the server remembers no request that a webhook reviews
					mustAccept(t, s, same)
				})
				if allocations > fields {
					t.Errorf("want less than one allocation for each of %d fields, got %.0f", fields, allocations)
				}
				if s.version != version {
					t.Errorf("the same configuration raised the resourceVersion from %d to %d", version, s.version)
				}
				mustCreate(t, s, `{apiVersion: example.com/v1, kind: Widget, metadata: {name: a, namespace: default}, spec: {owner: x}}`)
				if got := events(); len(got) != 1 || !strings.HasPrefix(got[0], "ADDED") {
					t.Errorf("want the watch to stay open and report the Widget, got %q", got)
				}
				mustAccept(t, s, apply(strings.Replace(definition, "default: gold", "default: silver", 1)))
				if r := do(s, http.MethodPost, widgetsPath, widgetIn("v1", "b", `"owner":"x"`)); !strings.Contains(string(r.Body), "silver") {
					t.Errorf("want the default of the changed schema, got %s", r.Body)
				}
			}
		})
	}
}
