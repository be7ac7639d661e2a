package page

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding/report/record"
)

// A featuredBug is a card at the top of a page on which every run is as expected. Such a page has no failure to begin with,
// and its matrix alone does not tell a newcomer what the scenarios are about.
type featuredBug struct {
	// Red is the first run of a featured scenario that shows the bug.
	Red entry
	// Symptom is the failed check and the first line of its message.
	Symptom string
	// Fixed is a run of the same scenario that passes, or nil. It is the one that Red's parting is about, or else the first.
	Fixed *entry
}

// featuredBugs returns a card for each featured scenario that has a red run. It returns none if any run is unexpected, because
// that failure has to come first.
func featuredBugs(runs []entry) (all []featuredBug) {
	seen := map[rowKey]bool{}
	for _, r := range runs {
		if !r.AsExpected() {
			return nil
		}
		row := r.row()
		if !r.Featured || r.Green() || seen[row] {
			continue
		}
		seen[row] = true
		bug := featuredBug{Red: r}
		_, bug.Symptom = describeFailure(r.Result)
		isFixed := func(other entry) bool {
			isCompared := r.Parting == nil || r.Parting.Variant == other.Variant
			return other.row() == row && other.Green() && isCompared
		}
		if i := slices.IndexFunc(runs, isFixed); i >= 0 {
			bug.Fixed = &runs[i]
		}
		all = append(all, bug)
	}
	return all
}

// valuesAtFailure returns the values that the first failed check of a run reads when it fails.
func valuesAtFailure(r *record.Record) (reads []string) {
	i := slices.IndexFunc(r.Checks, func(c record.Check) bool { return !c.OK })
	if i < 0 {
		return nil
	}
	for _, v := range r.Values {
		isInTime := v.Step < 0 || r.Steps[v.Step].At <= r.Checks[i].At
		if v.Check == r.Checks[i].Name && isInTime {
			reads = v.Reads
		}
	}
	return reads
}

func (e entry) row() rowKey { return rowKey{e.Controller, e.Scenario, e.Path} }
