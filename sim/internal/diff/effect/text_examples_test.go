package effect

import (
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history/behaviour"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
)

func TestEachDifferenceIsShownOnce(t *testing.T) {
	s := sheetOfFunctions("sync", "finalize")
	add := func(name, field string, line uint64) {
		found := oracle.Difference{Object: engine.Ref{Kind: "Service", Name: name}, Field: field, Change: oracle.Extra, Found: "x"}
		delta := behaviour.Delta{{Aspect: behaviour.Objects, Key: name + field, Difference: found}}
		s.addExample(describedCase{input: CaseInput{Source: Spec, Text: name}}, delta, &behaviour.Observation{}, &behaviour.Observation{Blocks: []uint64{line}})
	}
	add("a", "spec.type", 10)
	add("b", "spec.port", 10)
	add("c", "spec.type", 10)
	add("d", "spec.type", 20)
	textOf := func(verbose bool) string {
		summary := &render.Summary{}
		r := s.Report()
		r.Verbose = verbose
		r.AddTo(summary)
		return summary.Render(render.Layout{})
	}
	calm := textOf(false)
	for _, want := range []string{"spec.type", "spec.port", "example 4  in the spec d: the same difference", "--verbose has 1 more example"} {
		if strings.Count(calm, want) != 1 {
			t.Errorf("want %q once in\n%s", want, calm)
		}
	}
	if verbose := textOf(true); strings.Count(verbose, "spec.type") != 3 {
		t.Errorf("want every example in\n%s", verbose)
	}
}
