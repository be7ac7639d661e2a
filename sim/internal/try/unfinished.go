package try

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/explore"
	"github.com/vmreplay/vmreplay/sim/internal/stop"
	"github.com/vmreplay/vmreplay/sim/search"
)

// mayBeKnown reports whether a failure may be a finding that is known under another ID, because the search was stopped
// before it had shrunk and diagnosed the failure. Reporting it as new could fail a gate for a bug that the baseline
// accepts, or that the base of a comparison has too.
func (s *session) mayBeKnown(f *search.Finding) bool {
	c := &s.findings
	if !stop.Hurried(s.ctx) || c.hasFinding(f.ID) || slices.ContainsFunc(c.baseline, func(k search.Known) bool { return k.ID == f.ID }) {
		return false
	}
	return len(c.groups)+len(c.baseline) > 0 || s.intercept != nil
}

// leaveUnfinished records that a check has failed in a scenario, and that the failure did not become a finding.
func (c *collector) leaveUnfinished(scenario, check string) {
	if line := explore.UnfinishedFailure(scenario, check); !slices.Contains(c.unfinished, line) {
		c.unfinished = append(c.unfinished, line)
	}
}

func (s *session) reportUnfinished() {
	if failures := s.findings.unfinished; len(failures) > 0 {
		section := explore.UnfinishedSection(failures)
		s.notify(Topic(section.Label), section.Text, section.Details...)
	}
}

// unexplainedFailure reports whether a run has failed for certain in a new way, without becoming a finding. The search
// is then no pass.
func (s *session) unexplainedFailure() bool {
	c := &s.findings
	return len(c.unfinished) > 0 && len(c.groups)+len(c.baseline) == 0 && s.intercept == nil
}
