package triage

import (
	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
)

// layout returns how the next finding is printed. While all findings are minor, they are all that the user gets, so
// each is told in full.
func (t *Triage) layout() render.Layout {
	for _, g := range t.Findings.Groups {
		if f := &g.Shown; f.Known == nil && f.Doubt == "" && f.Consequence > consequence.Minor {
			return render.BesideWorse(t.Layout, t.FailOn)
		}
	}
	return t.Layout
}
