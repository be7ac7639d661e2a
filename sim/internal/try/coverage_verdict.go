package try

import (
	"errors"
	"fmt"
	"math"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/explore"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/replay"
	"github.com/vmreplay/vmreplay/sim/report/wholefile"
)

// The topics of the notices on coverage.
const (
	Coverage Topic = "coverage"
	Blocked  Topic = "blocked"
	Short    Topic = "short"
)

// CoverageOptions say what Run does with the coverage that it measures.
type CoverageOptions struct {
	// Profile is the file to which a Go cover profile is written, or "".
	Profile string
	// Minimum is the percentage of reconcile statements that must run, or nil. If it is set, it replaces
	// the rule that some kind must be exercised.
	Minimum *float64
}

// check verifies before the search that the profile can be written.
func (o *CoverageOptions) check() error {
	if o.Profile == "" {
		return nil
	}
	if err := wholefile.Check(o.Profile); err != nil {
		return fmt.Errorf("--coverprofile: %w", err)
	}
	return nil
}

// addCoverage adds the session's coverage to its result, writes the profile, and proposes stubs.
func (s *session) addCoverage(result *explore.Result) {
	report := s.coverageReport()
	if len(result.Reports) > 0 {
		result.Reports[0].Exercised = report
	}
	result.Unsaved = errors.Join(result.Unsaved, s.reportStubs())
	if s.Cover.Profile != "" {
		if err := wholefile.Replace(s.Cover.Profile, s.profileOf(report)); err != nil {
			result.Unsaved = errors.Join(result.Unsaved, fmt.Errorf("--coverprofile: %w", err))
		}
	}
}

// profileOf returns the cover profile, with the blocks of the operator's Go if this machine has it.
func (s *session) profileOf(report *coverage.Report) []byte {
	profile, err := report.Profile(coverage.GoCoverTool(s.ctx, s.module()))
	if err != nil {
		s.notifyf(Warning, "--coverprofile has the blocks of Go 1.26, and does not merge with a profile of Go 1.27: %v", err)
		profile, _ = report.Profile(nil) // only a tool can fail
	}
	return profile
}

// exercised reports whether the session tested any of the operator's work.
func (s *session) exercised() bool {
	report := s.coverageReport()
	return report.Exercised() || s.coverage.own && report.Covered > 0
}

// shortfall returns the verdict that the coverage alone gives, and why if it is not Passed.
func (s *session) shortfall() (verdict replay.Verdict, why string) {
	switch least, percent := s.Cover.Minimum, s.coverageReport().Percent(); {
	case s.interrupted(): // the command says that its results are incomplete
	case s.unexplainedFailure():
		return replay.Inconclusive, "a run has failed, so this is not a pass; give --for more time"
	case least == nil && !s.exercised() && s.clock.expired:
		return replay.Inconclusive, "no kind was exercised within the time limit, so this is not a pass; give --for more time"
	case least != nil && percent < *least:
		return replay.Failed, fmt.Sprintf("--min-coverage: expected at least %v%% of the reconcile statements to run, found %v%%", *least, math.Floor(10*percent)/10)
	case least == nil && !s.exercised():
		return replay.Inconclusive, "no kind was exercised, so this is not a pass; --min-coverage sets a threshold instead"
	}
	return replay.Passed, ""
}

// verdictWithoutFindings returns the verdict of a session that has no finding.
func (s *session) verdictWithoutFindings() string {
	switch kinds := s.coverageReport().NotExercised(); {
	case s.unexplainedFailure():
		return "no verdict: a failure was not analysed"
	case !s.exercised():
		return "no verdict: nothing was exercised"
	case len(kinds) > 2:
		return "nothing was found, but " + finding.Plural(len(kinds), "kind") + " were not exercised"
	case len(kinds) == 2:
		return "nothing was found, but " + strings.Join(kinds, " and ") + " were not exercised"
	case len(kinds) == 1:
		return "nothing was found, but " + kinds[0] + " was not exercised"
	}
	return "nothing was found"
}

// reportCoverage says how much the session exercised, and what kept it from the rest.
func (s *session) reportCoverage() {
	report := s.coverageReport()
	s.notify(Coverage, report.Headline(), report.Lines()...)
	if len(report.Blockers) > 0 {
		s.notify(Blocked, report.BlockerHeadline(), report.BlockerLines()...)
	}
	if _, why := s.shortfall(); why != "" {
		s.notify(Short, why)
	}
}
