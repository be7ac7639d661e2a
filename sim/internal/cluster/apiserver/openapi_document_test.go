package apiserver_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/builtin"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/openapi"
)

// TestOpenAPIDocument builds the document of all built-in kinds and checks that every $ref resolves.
func TestOpenAPIDocument(t *testing.T) {
	text, err := openapi.Document("api/v1", builtin.Resources())
	if err != nil {
		t.Fatal(err)
	}
	var document struct {
		Components struct{ Schemas map[string]any }
	}
	if err := json.Unmarshal(text, &document); err != nil {
		t.Fatal(err)
	}
	schemas := document.Components.Schemas
	for part := range strings.SplitSeq(string(text), `"#/components/schemas/`) {
		if name, _, _ := strings.Cut(part, `"`); !strings.HasPrefix(part, "{") && schemas[name] == nil {
			t.Errorf("%s is referenced but not defined", name)
		}
	}
	port, _ := json.Marshal(schemas["io.k8s.api.core.v1.ContainerPort"])
	for _, want := range []string{`"containerPort":{"description":"Number of port`, `"format":"int32"`, `"required":["containerPort"]`} {
		if !strings.Contains(string(port), want) {
			t.Errorf("want %s in the schema of a port, found %s", want, port)
		}
	}
}
