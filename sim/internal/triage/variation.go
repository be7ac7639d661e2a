package triage

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/faults"
)

// AddVariation records the search of a variation of the user's scenario original. That search has identified and saved
// its findings itself. AddVariation also accepts the findings that the baseline lists under the original or under
// another variation, because which history shows a cause first depends on the seed, the budget and the code.
func (c *Findings) AddVariation(r *faults.Report, original string) {
	r.Gone, r.Missed = nil, nil
	r.Compare(c.Baseline)
	for i := range r.Findings {
		f := &r.Findings[i]
		listed := slices.IndexFunc(c.Baseline, func(k faults.Known) bool {
			return (k.ID == f.ID || slices.Contains(f.FormerIDs, k.ID)) && strings.HasPrefix(k.Scenario+"-", original+"-")
		})
		if listed >= 0 && f.Known == nil && r.Scenario != original {
			f.Known, f.KnownUnder = &c.Baseline[listed], ""
		}
		c.add(r, new(*f), member{f.ID, r.Scenario})
	}
}
