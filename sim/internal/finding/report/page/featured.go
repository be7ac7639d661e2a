package page

import "slices"

// A featuredBug is a card at the top of a page on which every run is as expected. Such a page has no failure to begin with,
// and its matrix alone does not tell a newcomer what the scenarios are about.
type featuredBug struct {
	// Red is the first run of a featured scenario that shows the bug.
	Red entry
	// Symptom is the failed check and the first line of its message.
	Symptom string
	// Fixed is the first run of the same scenario that passes, or nil.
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
		if i := slices.IndexFunc(runs, func(other entry) bool { return other.row() == row && other.Green() }); i >= 0 {
			bug.Fixed = &runs[i]
		}
		all = append(all, bug)
	}
	return all
}

func (e entry) row() rowKey { return rowKey{e.Controller, e.Scenario, e.Path} }
