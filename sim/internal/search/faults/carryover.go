package faults

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
)

// A Carryover passes the failures of one search on to the next search of the same scenario, variant and
// seed. The second search counts the runs that fail for a known cause, but neither shrinks them nor calls
// Options.Found. Such findings cannot be saved from the second search's report. The zero value is empty.
type Carryover struct {
	failures map[string]failure
	findings []finding.Finding
}

// restore gives s the failures of the earlier search. c may be nil.
func (c *Carryover) restore(s *Search) {
	if c == nil {
		return
	}
	for id, f := range c.failures {
		f.runs = 0
		s.failures[id] = &f
	}
	s.report.Findings = append(s.report.Findings, c.findings...)
}

// keep records the failures of s. If a run was inconclusive, keep records nothing, so that the next search
// reports that run too. c may be nil.
func (c *Carryover) keep(s *Search) {
	if c == nil || len(s.report.NoVerdict) > 0 {
		return
	}
	c.failures, c.findings = map[string]failure{}, slices.Clone(s.report.Findings)
	for id, f := range s.failures {
		c.failures[id] = *f
	}
	for i := range c.findings {
		from := originOf(&c.findings[i])
		from.reduced = reduction{} // it holds whole runs
		c.findings[i].Attach(from)
	}
}
