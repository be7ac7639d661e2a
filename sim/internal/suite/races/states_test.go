package races

import (
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/engine"
)

type objectWithData struct{ modelObject }

func (o objectWithData) Content() map[string]any {
	return map[string]any{"data": map[string]any{"password": o.value}}
}

func TestADifferenceHidesTheDataOfASecret(t *testing.T) {
	for kind, isShown := range map[string]bool{"ConfigMap": true, "Secret": false} {
		with := func(value string) []engine.Revision {
			return []engine.Revision{objectWithData{modelObject{engine.Ref{Kind: kind, Name: "login"}, value}}}
		}
		text := fieldDifference(with("swordfish"), with("sesame"))
		expectEqual(t, text+": names the field", strings.Contains(text, "data.password"), true)
		expectEqual(t, text+": shows a value", strings.Contains(text, "swordfish") || strings.Contains(text, "sesame"), isShown)
	}
}
