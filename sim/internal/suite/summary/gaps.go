package summary

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/session"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// mayComeFromVmreplay begins each sentence that suspects the simulation.
const mayComeFromVmreplay = "the failure may come from vmreplay: "

// leadingGaps returns the lines that precede the explanations: what the API server of each failed suite has lacked. Without
// them, the explanation of a failure would begin with a controller that only suffers from the lack.
func (s *PlainSummary) leadingGaps() []string {
	var entries []string
	add := func(r *session.SuiteRecord, text string) {
		if entry := r.Package + ": " + text; !slices.Contains(entries, entry) {
			entries = append(entries, entry)
		}
	}
	for i := range s.Records.Runs {
		r := &s.Records.Runs[i]
		if !hasFailureToExplain(r) {
			continue
		}
		for _, gap := range serverGaps(r) {
			add(r, mayComeFromVmreplay+gap)
		}
		if apis := listed(absentAPIsOfFailures(r), wire.AbsentAPI); apis != "" {
			add(r, "the API server does not serve "+apis+", which a failing test or its controllers ask for: check the suite's CRDs and its version of Kubernetes")
		}
	}
	return s.page().Fit(entries...)
}

// hasFailureToExplain reports whether a run has failed or ended early, for a reason that the simulation could have caused.
func hasFailureToExplain(r *session.SuiteRecord) bool {
	hasOwnReason := r.FailsForFocus() || r.FailsForDataRaces() || r.RejectsFlags() || r.Ending == suite.Interrupted
	return !r.Passed() && !hasOwnReason
}

// serverGaps says in which ways the API server of a run has fallen short of a real one. A request before a test counts too,
// because a controller may probe once and keep the result.
func serverGaps(r *session.SuiteRecord) (gaps []string) {
	duringFailures := remarksOfFailures(r)
	if unserved := firstSubjects(slices.Concat(duringFailures, r.Remarks), wire.Unserved); unserved != "" {
		gaps = append(gaps, "the simulated API server does not serve "+unserved)
	}
	if requests := listed(duringFailures, wire.Unsupported); requests != "" {
		gaps = append(gaps, "the simulated API server does not implement "+requests)
	}
	if flags := listed(r.Remarks, wire.IgnoredFlag); flags != "" {
		gaps = append(gaps, "the simulated API server ignores "+flags)
	}
	return gaps
}

// firstSubjects is like listed, but keeps the order of the remarks.
func firstSubjects(remarks []wire.Remark, kind wire.RemarkKind) string {
	var subjects []string
	for _, subject := range suite.Subjects(remarks, kind) {
		if len(subjects) < suite.MaxRemarks && !slices.Contains(subjects, subject) {
			subjects = append(subjects, subject)
		}
	}
	return strings.Join(subjects, ", ")
}

// remarksOfFailures returns the remarks from the time of the failed tests. If the run has ended early, has failed outside its
// tests or has passed, it returns all remarks.
func remarksOfFailures(r *session.SuiteRecord) (remarks []wire.Remark) {
	if r.Ending != suite.Finished || len(r.Failures) == 0 {
		return r.Remarks
	}
	for _, f := range r.Failures {
		remarks = append(remarks, f.Remarks...)
	}
	return remarks
}

// absentAPIsOfFailures returns the remarks in which to look for absent APIs. Tests that pass often probe for optional ones, and
// the explanation of a refused request names its path already.
func absentAPIsOfFailures(r *session.SuiteRecord) []wire.Remark {
	if len(r.Failures) == 0 && len(r.Unfinished) == 0 {
		return r.Remarks
	}
	remarks := slices.Clone(r.UnfinishedRemarks)
	for _, f := range r.Failures {
		e := explainedIn(r, f.Test)
		if e == nil || e.Cause.Request.Path == "" {
			remarks = append(remarks, f.Remarks...)
		}
	}
	return remarks
}
