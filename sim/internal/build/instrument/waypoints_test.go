package instrument

import (
	"fmt"
	"go/parser"
	"go/token"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

func TestTracedRecordsWaypoints(t *testing.T) {
	const text = `package p

func f(n int) error {
	if n > 0 &&
		n < 9 {
		return nil
	}
	switch {
	case n == 9:
		defer func() { return }()
	}
	return f(n - 1)
}
`
	traced := string(Traced([]byte(text), "p.go", "example/lockstep"))
	if _, err := parser.ParseFile(token.NewFileSet(), "p.go", traced, 0); err != nil {
		t.Fatal(err)
	}
	for _, w := range []engine.Waypoint{
		{Kind: engine.EntersFunction, Line: 3, End: 13, Start: 3},
		{Kind: engine.EntersBlock, Line: 5, End: 7, Start: 3, Condition: "if n > 0 && n < 9"},
		{Kind: engine.ReturnsNil, Line: 6, End: 6, Start: 3},
		{Kind: engine.EntersBlock, Line: 9, End: 10, Start: 3, Condition: "case n == 9"},
		{Kind: engine.ReturnsNil, Line: 10, End: 10, Start: 10},
		{Kind: engine.ReturnsValue, Line: 12, End: 12, Start: 3},
	} {
		w.File, w.Function = "p.go", "f"
		if line := strings.Split(traced, "\n")[w.Line-1]; !strings.Contains(line, fmt.Sprintf("%q", w.Encode())) {
			t.Errorf("expected %+v, found %s", w, line)
		}
	}
}
