package diff

import (
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/diff/effect"
	"github.com/vmreplay/vmreplay/sim/internal/history/behaviour"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/operator/revision"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

func differenceIn(aspect behaviour.Aspect) effect.ChangeReport {
	return effect.ChangeReport{Examples: []effect.ReportedExample{{Differences: []behaviour.ShownDifference{{Aspect: aspect}}}}}
}

func changedTest(file string, guard effect.Guard) effect.ChangeReport {
	return effect.ChangeReport{Tests: []effect.ChangedTest{{Name: "scales", File: file, Guard: guard}}}
}

func TestTheRecordOfAComparison(t *testing.T) {
	objects, backOff := differenceIn(behaviour.Objects), differenceIn(behaviour.Requeues)
	halfRan := effect.ChangeReport{Lines: effect.LineCount{Changed: 10, Ran: 5}}
	for _, c := range []struct {
		name     string
		answer   effect.ChangeReport
		required Requirements
		search   verdict.ItemResult
		code     int
		says     string
	}{
		{"no difference", effect.ChangeReport{}, Requirements{SameObjects: true, SameBehaviour: true}, verdict.Passed, 0, ""},
		{"a difference without a flag", objects, Requirements{}, verdict.Passed, 0, "fails nothing without --fail-on-difference"},
		{"other objects", objects, Requirements{SameObjects: true}, verdict.Passed, 1, "--fail-on-behaviour: expected the same objects"},
		{"a lost back-off is no object", backOff, Requirements{SameObjects: true}, verdict.Passed, 0, "a difference in requeues fails nothing"},
		{"a lost back-off is a difference", backOff, Requirements{SameBehaviour: true}, verdict.Passed, 1, "--fail-on-difference: expected"},
		{"enough lines", halfRan, Requirements{MinChangedLines: 50}, verdict.Passed, 0, ""},
		{"too few lines", halfRan, Requirements{MinChangedLines: 80}, verdict.Passed, 1, "found 5 of 10"},
		{"too few lines without a verdict", halfRan, Requirements{MinChangedLines: 80}, verdict.Unfinished, 3, "found 5 of 10"},
		{"a new spec fails", changedTest("a_test.go", effect.FailsHere), Requirements{}, verdict.Passed, 1, ""},
		{"a new test does not build", testNotRun(verdict.Rejected), Requirements{}, verdict.Passed, 2, ""},
		{"a new test does not start", testNotRun(verdict.Unfinished), Requirements{}, verdict.Passed, 3, ""},
		{"a new test skips itself", testNotRun(verdict.Passed), Requirements{}, verdict.Passed, 0, ""},
		{"a new spec guards nothing", changedTest("a_test.go", effect.PassesOnBase), Requirements{}, verdict.Passed, 0, ""},
		{"a new scenario may expect its failure", changedTest("a.yaml", effect.FailsHere), Requirements{}, verdict.Passed, 0, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := Unsearched(nil, revision.Revision{})
			r.Planned.Set(SearchOfChange, c.search, "")
			r.Judge(&c.answer, c.required)
			if code := r.Planned.Code().Int(); code != c.code {
				t.Errorf("expected exit code %d, found %d: %v", c.code, code, r.Planned.Objections())
			}
			var said string
			for _, section := range r.Summary.Sections {
				said += section.Text
			}
			if isSilent := said == ""; isSilent != (c.says == "") || !strings.Contains(said, c.says) {
				t.Errorf("expected the summary to say %q, found %q", c.says, said)
			}
		})
	}
}

func testNotRun(result verdict.ItemResult) effect.ChangeReport {
	return effect.ChangeReport{Tests: []effect.ChangedTest{{Name: "TestNew", File: "a_test.go", Guard: effect.TestNotRun, Result: result}}}
}

func TestAChangeThatDoesNotParseHasNoVerdict(t *testing.T) {
	unparsed := coverage.UnparsedFiles{{File: "a.go", Line: 3, Column: 9, Problem: "expected operand"}}
	for _, required := range []Requirements{{}, {SameBehaviour: true}, {MinChangedLines: 100}} {
		sheet := effect.NewSheet(&coverage.ChangedCode{Unparsed: unparsed})
		r := Unsearched(sheet, revision.Revision{})
		r.Planned.Set(SearchOfChange, verdict.Passed, "")
		answer := sheet.Report()
		r.Judge(answer, required)
		objections := r.Planned.Objections()
		if r.Planned.Result() != verdict.Unfinished || !strings.Contains(objections[0].Reason, "a.go:3:9: expected operand") {
			t.Errorf("%+v: expected no verdict because of a.go:3:9, found %v", required, objections)
		}
		if want := "the changed functions are unknown; vmreplay cannot parse a.go"; answer.Headline != want {
			t.Errorf("expected the headline %q, found %q", want, answer.Headline)
		}
	}
}
