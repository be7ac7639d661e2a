package racegate

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

func TestEqualLinesAreFollowedThroughAChange(t *testing.T) {
	for name, c := range map[string]struct {
		before, after string
		want          map[int]int
	}{
		"no change":           {"a end b end", "a end b end", map[int]int{1: 1, 2: 2, 3: 3, 4: 4}},
		"lines on both sides": {"a end b end", "x a end y z b end w", map[int]int{1: 2, 2: 3, 3: 6, 4: 7}},
		"an edited line":      {"a end b end", "a end c end", map[int]int{1: 1, 2: 2, 4: 4}},
		"removed lines":       {"a b c end", "c end", map[int]int{3: 1, 4: 2}},
		"many added lines":    {"a", strings.Repeat("x ", 200) + "a" + strings.Repeat(" y", 200), map[int]int{1: 201}},
		"a removed file":      {"a end", "", map[int]int{}},
	} {
		if got := keptLines(strings.Fields(c.before), strings.Fields(c.after)); !maps.Equal(got, c.want) {
			t.Errorf("%s: expected %v, found %v", name, c.want, got)
		}
	}
}

func TestTheErrorOfANewTestMovesToTheSameLinesOfAnOldOne(t *testing.T) {
	moduleWith := func(reconcile string) suite.Module {
		return suite.Module{Dir: testfiles.New(t, map[string]string{"save.go": "Update()\n", "reconcile.go": reconcile})}
	}
	lines := newLineMap(moduleWith("save()\nwork()\nsave()\n"), moduleWith("added()\nsave()\nwork()\nsave()\n"))
	update := func(occurrence, caller int) *suite.Operation {
		stack := []wire.StackLine{{File: "save.go", Line: 1}, {File: "reconcile.go", Line: caller}}
		return &suite.Operation{Point: engine.Point{Verb: "update", Kind: "Pod", N: occurrence}, Origin: &wire.Origin{Stack: stack}}
	}
	old := &suite.TestRun{Operations: []*suite.Operation{update(1, 1), update(2, 1), update(3, 3), update(4, 3)}}
	for name, c := range map[string]struct {
		caller int
		want   []string
	}{
		"the second of two equal callers": {4, []string{old.Operations[2].Point.String()}},
		"a new caller":                    {1, nil},
	} {
		faulted := update(1, c.caller)
		faulted.Fault = engine.Fault{Point: faulted.Point.String(), Effect: fault.Status(500)}
		var got []string
		for _, f := range movedFaults(&suite.TestRun{Operations: []*suite.Operation{faulted}}, old, lines) {
			got = append(got, f.Point)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: expected faults at %q, found %q", name, c.want, got)
		}
	}
}
