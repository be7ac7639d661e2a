package summary

import (
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/explore"
	"github.com/vmreplay/vmreplay/sim/internal/suite/findings"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// headline says what a search or a replay has found.
func (out *SearchText) headline() string {
	clauses := []string{out.nothing()}
	if len(out.Summary.Findings)+out.Summary.Inherited > 0 {
		clauses = out.somethingFound()
	}
	if untested := out.notes(findings.NoteUntested); untested != nil {
		clauses = append(clauses, render.Plural(len(untested), "saved finding")+" could not be replayed")
	}
	if out.Summary.Stopped != "" {
		clauses = append(clauses, "the search was stopped early")
	}
	return strings.Join(clauses, "; ")
}

// somethingFound returns the clauses of the headline if there are findings.
func (out *SearchText) somethingFound() (clauses []string) {
	fresh, known, doubtful := out.Summary.Counts()
	counts := fmt.Sprintf("%s, %d known", render.Plural(fresh, "new finding"), known)
	if !out.hasSearched() {
		counts = fmt.Sprintf("%s failed again, %d known", render.Plural(fresh+known, "finding"), known)
	}
	if doubtful > 0 {
		counts += fmt.Sprintf(", %d doubtful", doubtful)
	}
	if advice := out.Summary.CountAdvice(); advice > 0 {
		counts += fmt.Sprintf(", %d as advice, which fails nothing", advice)
		if slices.ContainsFunc(out.Summary.Findings, out.canBeSaved) {
			counts += " until it is saved"
		}
	}
	if !out.Verdict.Result().HasRun() {
		clauses = append(clauses, "no verdict")
	}
	clauses = append(clauses, counts)
	if unsettled := out.unsettled(); unsettled != "" { // such a failure may be one more bug
		clauses = append(clauses, unsettled)
	}
	switch undecided := out.Judging.UndecidedIDs(out.Reports); {
	case fresh == 0 || explore.Fails(out.Reports, out.Judging.FailOn):
	case undecided != nil:
		clauses = append(clauses, "--fail-on controller cannot judge "+render.Plural(len(undecided), "undecided race"))
	default:
		clauses = append(clauses, "--fail-on controller lets other races pass")
	}
	return clauses
}

// nothing is the headline if there is no finding. It says that nothing was found only if no test has failed.
func (out *SearchText) nothing() string {
	undecided := out.undecidedFailures()
	failures := strings.Join(slices.Concat(undecided, out.toleratedFailures()), ", and ")
	switch {
	case out.Verdict.Result() == verdict.Failed && out.notes(findings.NoteBroken) != nil:
		return "no race was found, but a test fails without any fault"
	case !out.Verdict.Result().HasRun():
		return strings.TrimSuffix("no verdict: "+strings.Join(undecided, ", and "), ": ")
	case out.hasSearched() && failures != "":
		return "no finding, but " + failures
	case out.hasSearched() && out.notes(findings.NoteAdvice) != nil:
		return "no finding; see the advice above"
	case out.notes(findings.NoteAdvice) != nil:
		return "no replayed finding fails; see the advice above"
	case !out.hasSearched() && out.judgesChange():
		return "nothing was searched, because no test reaches the change"
	case !out.hasSearched():
		return "no replayed finding fails"
	case out.hasNothingToVary():
		return "nothing to vary: the tests pass, and have " + findings.WhyUnvaried
	case out.Coverage().IsPartial():
		return render.NothingFound + " so far"
	}
	return render.NothingFound
}

// undecidedFailures describes the failures of tests that may or may not be races.
func (out *SearchText) undecidedFailures() (clauses []string) {
	if unsettled := out.unsettled(); unsettled != "" {
		clauses = append(clauses, unsettled)
	}
	if n := len(out.notes(findings.NoteUnrepeatable)); n > 0 {
		clauses = append(clauses, render.Plural(n, "failure")+" did not repeat")
	}
	return clauses
}

// toleratedFailures describes the failures of tests that are no races, and do not fail the command.
func (out *SearchText) toleratedFailures() (clauses []string) {
	if n := len(out.notes(findings.NoteExcused)); n > 0 {
		clauses = append(clauses, "the search has excused "+render.Plural(n, "failure"))
	}
	if out.notes(findings.NoteBroken) != nil {
		clauses = append(clauses, "a test fails without any fault")
	}
	return clauses
}

func (out *SearchText) unsettled() string {
	n := len(out.notes(findings.NoteUnsettled))
	if n == 0 {
		return ""
	}
	return "the search ended before it had analysed " + render.Plural(n, "failure")
}

// hasNothingToVary reports whether the search has skipped all its tests for that reason.
func (out *SearchText) hasNothingToVary() bool {
	total := out.totals()
	return total.unvaried > 0 && total.tests+total.trials == 0
}
