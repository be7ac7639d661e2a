package apiserver

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/types"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// Each field of the schema has a description that allocates when it is encoded, and maps that allocate when they
// are copied, so the number of allocations shows whether a patch does either.
func TestPatchOfCRDSkipsItsSchemas(t *testing.T) {
	const fields = 5000
	var schema strings.Builder
	for i := range fields {
		fmt.Fprintf(&schema, `f%d: {type: integer, description: "<%d>"}, `, i, i)
	}
	s := New(Options{})
	mustCreate(t, s, strings.Replace(versionedCRD, "{size:", "{"+schema.String()+"size:", 1))
	turn := 0
	for _, pt := range []types.PatchType{types.MergePatchType, types.StrategicMergePatchType} {
		allocations := testing.AllocsPerRun(2, func() {
			turn++
			r := s.Serve(&engine.Request{Method: http.MethodPatch, Path: crdsPath + "widgets.example.com", Header: map[string]string{"Content-Type": string(pt)},
				Body: fmt.Appendf(nil, `{"metadata":{"labels":{"turn":"t%d"}}}`, turn)})
			if body := string(r.Body); !strings.Contains(body, fmt.Sprintf(`"t%d"`, turn)) || !strings.Contains(body, `"f1999"`) {
				t.Fatalf("%s: want the CRD with the label and its schema, got %d %.300s", pt, r.Status, body)
			}
		})
		t.Logf("%s: %.0f allocations", pt, allocations)
		if allocations > 2*fields {
			t.Errorf("%s: want fewer than two allocations for each of %d fields, got %.0f", pt, fields, allocations)
		}
	}
}
