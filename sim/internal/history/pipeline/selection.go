package pipeline

import (
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
)

// leftOut returns the clause of the headline that counts what the choice of kinds leaves out, if it leaves out anything.
func (s *Conclusion) leftOut() []string {
	if s.Subject.Choice.Focus.Only && len(s.Subject.Choice.Focus.Kinds) > 0 { // the other kinds do not lead to the change
		return nil
	}
	var parts []string
	o, chooser := s.Subject.Operator, "--kind"
	if len(o.Unselected) > 0 {
		parts = append(parts, render.Plural(len(o.Unselected), "kind"))
	}
	if len(s.Subject.Selected.Kinds) == 0 {
		chooser = "the pack's default for --kind"
	} else if o.Profile != nil && len(o.Profile.Searched()) > 0 {
		parts = append(parts, render.Plural(len(o.Profile.Searched()), "scenario")+" of the pack")
	}
	if len(parts) == 0 {
		return nil
	}
	return []string{chooser + " left out " + strings.Join(parts, " and ")}
}
