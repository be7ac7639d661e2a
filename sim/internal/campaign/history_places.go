package campaign

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding/rootcause"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/internal/triage"
	"github.com/vmreplay/vmreplay/sim/internal/workload/histories"
)

// maxPlaces is how many differences of one violation Locate diagnoses.
const maxPlaces = 8

// Locate implements histories.Locator.
func (k *SampleHistories) Locate(h history.History) map[histories.Wrong]string {
	sc := k.scenario(h)
	sc.Checks.Oracles = true
	l, _, _ := k.all.Runner.Load(sc) // the history has run before, so only a signal keeps it from running
	if l == nil {
		return nil
	}
	defer l.Close()
	r := k.all.Runner.Run(Case{Scenario: l, Seed: k.all.Runner.Seed, Stacks: true, References: k.all.references})
	places := map[histories.Wrong]string{}
	for _, v := range r.Violations {
		failed := histories.FailedCheck(r, v.Check)
		if failed == nil || oracle.IsContract(v.Oracle) {
			continue
		}
		for _, d := range slices.Clone(v.Differences[:min(len(v.Differences), maxPlaces)]) {
			putFirst(r, histories.WrongOf(d))
			if m := k.all.Triage.Diagnose(&triage.Violation{Run: r, Check: failed}).Mistake; m != (rootcause.Mistake{}) {
				places[histories.WrongOf(d)] = m.ID()
			}
		}
	}
	return places
}

// putFirst moves a difference to the front of its violation, where the diagnosis and the title look for it.
func putFirst(r *simrun.Result, wrong histories.Wrong) {
	for _, v := range r.Violations {
		if i := slices.IndexFunc(v.Differences, func(d oracle.Difference) bool { return histories.WrongOf(d) == wrong }); i > 0 {
			v.Differences[0], v.Differences[i] = v.Differences[i], v.Differences[0]
		}
	}
}
