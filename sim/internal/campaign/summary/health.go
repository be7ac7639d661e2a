package summary

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/campaign"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
)

// unhealthySections names the samples that got no search for faults, and says what would make them healthy.
func (s *Summary) unhealthySections() (all []finding.Section) {
	for _, h := range s.health.Samples {
		if h.Obstacle == nil || s.subject.Skipped[h.Sample] {
			continue
		}
		text := h.Sample.GetKind() + " is not searched for faults, because " + h.Obstacle.Problem
		if !slices.ContainsFunc(all, func(known finding.Section) bool { return known.Text == text }) {
			all = append(all, finding.Section{Label: finding.LabelUnhealthy, Text: text, Details: []string{h.Obstacle.Remedy}})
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
