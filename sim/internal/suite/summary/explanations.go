package summary

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/console"
	"github.com/vmreplay/vmreplay/sim/internal/suite/explain/ending"
	"github.com/vmreplay/vmreplay/sim/internal/suite/explain/overview"
	"github.com/vmreplay/vmreplay/sim/internal/suite/explain/repeat"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/session"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// explainedIn returns what the recorded repetition shows about a failed test, or nil if the test was not repeated.
func explainedIn(r *session.SuiteRecord, test wire.Test) *repeat.ExplainedFailure {
	i := slices.IndexFunc(r.Explanations, func(e repeat.ExplainedFailure) bool { return e.Test == test })
	if i < 0 {
		return nil
	}
	return &r.Explanations[i]
}

// wantsRepetitions reports whether a run has failures that repetitions could explain.
func wantsRepetitions(r *session.SuiteRecord) bool {
	return r.HasVerdict() && len(r.Failures) > 0 && !r.NoCluster
}

// failures returns the failed tests of all suites.
func (s *PlainSummary) failures() *overview.Overview {
	var all []overview.ExaminedFailure
	for i := range s.Records.Runs {
		r := &s.Records.Runs[i]
		for _, f := range r.Failures {
			all = append(all, overview.ExaminedFailure{
				FailedTest:      f,
				Package:         r.Package,
				Description:     ending.DescribeTest(f.Test, s.WorkDir),
				Repetition:      explainedIn(r, f.Test),
				ExpectsControls: wantsRepetitions(r) && !r.StartedPrograms(),
			})
		}
	}
	return overview.New(all)
}

func (s *PlainSummary) page() overview.Page {
	return overview.Page{Width: s.Width, Margin: len(console.Prefix)}
}

// explanations returns the causes of the failures, the command that shows more, and the notes on the failed tests.
func (s *PlainSummary) explanations() []string {
	failures := s.failures()
	return slices.Concat(failures.Explanations(s.page()), s.howToShow(failures.Count()), failures.Notes(s.page()))
}

func (s *PlainSummary) howToShow(failures int) []string {
	endsInATest := slices.ContainsFunc(s.Records.Runs, func(r session.SuiteRecord) bool { return r.HasVerdict() && len(r.Unfinished) > 0 })
	hasSteps := failures > 0 || endsInATest
	if s.Interrupted || !hasSteps {
		return nil
	}
	text := "to see each step of the failed test:"
	if failures > 1 {
		text = "to see steps and call chains (--test NAME chooses a test):"
	}
	return s.page().FitCommand(text, "vmreplay show "+s.trace())
}

// mayFailForRejection reports whether a test may have failed for a rejection that depends on the version of Kubernetes.
func mayFailForRejection(r *session.SuiteRecord, f suite.FailedTest) bool {
	e := explainedIn(r, f.Test)
	mayBeInvalid := e == nil || e.Report == nil || e.Report.HasInvalidObject()
	return suite.Subjects(f.Remarks, wire.Rejected) != nil && mayBeInvalid
}
