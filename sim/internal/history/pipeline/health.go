package pipeline

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history/campaign"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
)

// unhealthySections names the samples that are stalled or not healthy, and says what would take them further.
func (s *Conclusion) unhealthySections() (all []render.Section) {
	for _, h := range s.health.Samples {
		section := render.Section{Label: render.LabelUnhealthy}
		switch {
		case s.Subject.Skipped[h.Sample]:
			continue
		case h.Stalled != "":
			section.Text = h.Sample.GetKind() + " gets no histories and no faults, because every reconcile fails: " + h.Stalled
		case h.Obstacle != nil:
			section.Text, section.Details = h.Sample.GetKind()+" is searched only as far as it gets, because "+h.Obstacle.Problem, []string{h.Obstacle.Remedy}
		default:
			continue
		}
		if !slices.ContainsFunc(all, func(known render.Section) bool { return known.Text == section.Text }) {
			all = append(all, section)
		}
	}
	return all
}

// failingStep returns a clause about the step of the operator's work that failed in every run, or "".
func failingStep(samples []*campaign.SampleHealth, blockers []coverage.Blocker) string {
	for _, h := range samples {
		if h.Obstacle != nil {
			return h.Obstacle.Problem
		}
	}
	for _, h := range samples {
		if h.Tolerated != "" {
			return h.Tolerated
		}
	}
	for _, b := range blockers {
		for _, need := range b.Needs {
			switch need.Type {
			case coverage.NeedsCall:
				return need.Name + " always failed at " + b.Position.String()
			case coverage.NeedsAnswer:
				return b.Position.String() + " never got an answer from " + need.Name
			default:
			}
		}
	}
	return ""
}
