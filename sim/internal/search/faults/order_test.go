package faults

import (
	"cmp"
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// Trying faults in priority order finds a duplicate Pod and a missed reconcile either immediately,
// or in at most half of the schedules that chronological order needs.
func TestPriorityOrderFindsBugsSooner(t *testing.T) {
	for path, subject := range map[string]run.RunnableController{"testdata/children.yaml": children, webScenario: web} {
		p := playerFor(t, path, "none", subject)
		ours := p.generator().singleFaults(nil)
		plain := slices.Clone(ours)
		slices.SortStableFunc(plain, func(a, b engine.Fault) int {
			return cmp.Or(cmp.Compare(faultClass(a), faultClass(b)), cmp.Compare(p.reference.index[a.Point], p.reference.index[b.Point]))
		})
		red := map[string]bool{}
		first := func(all fault.Schedule) int {
			return slices.IndexFunc(all, func(f engine.Fault) bool {
				id := Identify(fault.Schedule{f})
				if _, played := red[id]; !played {
					red[id] = p.PlayOne(fault.Schedule{f}).Red
				}
				return red[id]
			}) + 1
		}
		found, before := first(ours), first(plain)
		t.Logf("%s: schedule %d, and %d in the order of the run, of %d", path, found, before, len(ours))
		if found != 1 && (found < 1 || 2*found > before) {
			t.Errorf("%s: found by schedule %d, and by %d in the order of the run", path, found, before)
		}
	}
}

// faultClass orders faults by their target: watch deliveries first, then timeline events, then
// requests, and simulated cluster components last.
func faultClass(f engine.Fault) int {
	switch process, rest, _ := strings.Cut(f.Point, ": "); {
	case !strings.HasSuffix(process, "-controller"):
		return map[bool]int{true: 1, false: 3}[process == engine.User]
	case strings.HasPrefix(rest, engine.VerbDeliver):
		return 0
	}
	return 2
}
