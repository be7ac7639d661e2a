package record

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/statetest"
)

func TestARecordHasNoDataOfASecret(t *testing.T) {
	var s statetest.ObjectStore
	given := s.Write(t, "Secret", "login", "data: {password: hunter1}")
	changed := s.Write(t, "Secret", "login", "data: {password: hunter2}")
	longList := `{"items":[{"data":{"password":"hunter2"},"note":"` + strings.Repeat("x", maxJSON) + `"}]}`
	trace := &engine.Trace{Given: []engine.Change{given}, Steps: []engine.Step{
		{Point: engine.Point{Verb: "patch", Kind: "Secret"}, Changes: []engine.Change{changed}, Exchange: &engine.Exchange{Body: []byte(`{"stringData":{"password":"hunter2"}}`)}},
		{Point: engine.Point{Verb: engine.VerbDeliver, Kind: "Secret"}, Revision: changed.After},
		{Point: engine.Point{Verb: "list", Kind: "Secret"}, Exchange: &engine.Exchange{Answer: []byte(longList)}},
	}}
	text, err := json.Marshal(Of(Source{Trace: trace}))
	if err != nil || strings.Contains(string(text), "hunter") || !strings.Contains(string(text), "(hidden, value 2)") {
		t.Errorf("want a changed but hidden password, got %v and %s", err, text)
	}
}
