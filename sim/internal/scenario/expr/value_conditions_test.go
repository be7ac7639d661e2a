package expr

import (
	"strings"
	"testing"
)

func TestLongConditionsAreSummarized(t *testing.T) {
	got := encode([]any{
		map[string]any{"type": "Selected", "status": "True", "message": strings.Repeat("long ", 30)},
		map[string]any{"type": "Ready", "status": "False", "reason": "Full"},
	})
	if want := "[Ready=False (Full), Selected=True]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
