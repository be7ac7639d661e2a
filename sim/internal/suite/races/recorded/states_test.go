package recorded

import (
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/racestest"
)

type terminatingOrder struct{ engine.Revision }

func (terminatingOrder) Ref() engine.Ref { return engine.Ref{Kind: "Order", Name: "one"} }

func (terminatingOrder) Content() map[string]any {
	return map[string]any{"metadata": map[string]any{"deletionTimestamp": "now", "finalizers": []any{"keep"}}}
}

func TestASurplusObjectNamesItsFinalizer(t *testing.T) {
	held := []engine.Revision{terminatingOrder{}, terminatingOrder{}}
	racestest.ExpectEqual(t, "clause", heldDeletion(held, nil), ", and the deletion of one waits for the finalizer keep")
	racestest.ExpectEqual(t, "clause if a passing run has such an object", heldDeletion(held, held[:1]), "")
}

type objectWithData struct{ racestest.ModelObject }

func (o objectWithData) Content() map[string]any {
	return map[string]any{"data": map[string]any{"password": o.Value}}
}

func TestADifferenceHidesTheDataOfASecret(t *testing.T) {
	for kind, isShown := range map[string]bool{"ConfigMap": true, "Secret": false} {
		with := func(value string) []engine.Revision {
			return []engine.Revision{objectWithData{racestest.ModelObject{Object: engine.Ref{Kind: kind, Name: "login"}, Value: value}}}
		}
		text := fieldDifference(with("swordfish"), with("sesame"))
		racestest.ExpectEqual(t, text+": names the field", strings.Contains(text, "data.password"), true)
		racestest.ExpectEqual(t, text+": shows a value", strings.Contains(text, "swordfish") || strings.Contains(text, "sesame"), isShown)
	}
}
