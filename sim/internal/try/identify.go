package try

import (
	"cmp"

	"github.com/vmreplay/vmreplay/sim/internal/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/healing"
	"github.com/vmreplay/vmreplay/sim/internal/rootcause"
	"github.com/vmreplay/vmreplay/sim/search"
)

// identify gives a failure the ID of its mistake. former is its ID in earlier releases, which stays if the
// diagnosis shows no mistake.
func identify(f *search.Finding, former string) {
	f.ID, f.FormerIDs = former, nil
	if f.Diagnosis != nil && f.Diagnosis.Mistake != (rootcause.Mistake{}) {
		rename(f, f.Diagnosis.Mistake.ID())
	}
}

func rename(f *search.Finding, id string) {
	if id != f.ID {
		f.ID, f.FormerIDs = id, append(f.FormerIDs, f.ID)
	}
}

// diagnoseFailure diagnoses and identifies a check that fails in f.Diagnosis.Run, which is a scenario as it
// is written. failure has that check, and the runs to compare with.
func diagnoseFailure(f *search.Finding, failure rootcause.Failure) {
	failure.Run = f.Diagnosis.Run
	for _, injected := range failure.Run.Story.Schedule {
		failure.Faults = append(failure.Faults, injected.Fault)
	}
	d := rootcause.Diagnose(failure)
	f.Diagnosis, f.Marked, f.Rank = &d, d.Mark, d.Rank
	identify(f, f.Cause.ID())
}

// collect ranks a failure, decides whether it is in doubt, and records it. All failures that wait for one
// absent component are one finding, which hides no failure that is not in doubt.
func (s *session) collect(about *search.Report, f *search.Finding, render func(path string) ([]byte, error), verify func(*search.Finding) error) error {
	if s.guide != nil && !s.guide.accepts(f) {
		return nil
	}
	if d := f.Diagnosis; d != nil {
		f.Rank = d.RankWith(f.Healing)
		if healing.Applies(d.Run.Story, f.Cause.Check) {
			f.Doubt = cmp.Or(s.absentComponent(d.Run), s.delayingSystem(f))
		}
	}
	if f.Doubt != "" {
		rename(f, rootcause.Mistake{Class: "absent-component", Where: f.Doubt}.ID())
	}
	if s.mayBeKnown(f) {
		s.findings.leaveUnfinished(about.Scenario, f.Cause.Check)
		return nil
	}
	return s.record(about, f, render, verify)
}

// delayingSystem names a system that does not answer the operator's reconciles, if a failure heals by itself.
// The errors from that system have then probably lengthened the back-off. It returns "" otherwise.
func (s *session) delayingSystem(f *search.Finding) string {
	for _, a := range f.Diagnosis.Run.Advice {
		if f.Healing.Way == healing.ByItself && diagnose.Called(diagnose.Processes(s.operator), f.Diagnosis.Run.Trace, a) {
			return a.Subject
		}
	}
	return ""
}
