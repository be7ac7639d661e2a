package overview

import (
	"fmt"
	"strings"
	"testing"
	"unicode"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/explain"
	"github.com/vmreplay/vmreplay/sim/internal/suite/explain/repeat"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

var assertion = &wire.FailedAssertion{Place: wire.StackLine{File: "web_test.go", Line: 12}}

// failures returns tests that fail at one line with one report, which may be nil.
func failures(prefix string, n int, report *explain.FailureReport) (all []ExaminedFailure) {
	for i := range n {
		f := ExaminedFailure{Package: "./web", Description: fmt.Sprint(prefix, i)}
		f.Test = wire.Test{Kind: wire.GoTest, Name: f.Description}
		f.Repetition = &repeat.ExplainedFailure{Test: f.Test, State: wire.Failed, Report: report, Cause: explain.CauseOf(assertion, report)}
		all = append(all, f)
	}
	return all
}

func withError(text string) *explain.FailureReport {
	return &explain.FailureReport{Place: assertion.Place, Keys: []explain.KeyOutcome{{Queue: "web", Key: "one", Error: text, Repeats: 9}}}
}

func expectOnce(t *testing.T, lines []string, parts ...string) {
	t.Helper()
	text := strings.ReplaceAll(strings.Join(lines, "\n"), "\n"+continuation, " ")
	for _, part := range parts {
		if strings.Count(text, part) != 1 {
			t.Errorf("expected %q once, found\n%s", part, text)
		}
	}
}

func TestTheLargestCauseKeepsItsEvidenceAmongMany(t *testing.T) {
	var all []ExaminedFailure
	for i := range 40 {
		all = append(all, failures(fmt.Sprint("TestRare", i, "_"), 1, withError(fmt.Sprint("rare ", i)))...)
	}
	o := New(append(all, failures("TestCommon", 7, withError("common"))...))
	lines := o.Explanations(Page{})
	if len(lines) > screenLines {
		t.Errorf("expected at most %d lines, found %d", screenLines, len(lines))
	}
	expectOnce(t, lines, "keeps failing: common", "7 tests fail in ./web: TestCommon0, TestCommon1, TestCommon2 and 4 more",
		"the error of 9 reconciles: common", "not shown: 28 more causes of 28 failures")
	expectOnce(t, o.Listing(), "rare 39", "TestRare39_0", "TestCommon6")
}

func TestOneLineOfASetUpIsNamedOnce(t *testing.T) {
	expectOnce(t, New(failures("Test", 5, nil)).Explanations(Page{}), "one line: web_test.go:12", "5 tests fail")
	if lines := New(failures("Test", 1, nil)).Explanations(Page{}); lines != nil {
		t.Errorf("expected nothing besides the output of go test, found %q", lines)
	}
}

func TestASharedRefusalHidesNoError(t *testing.T) {
	refused := func(text string) *explain.FailureReport {
		report := withError(text)
		report.Refusal = &explain.Refusal{APIAccess: explain.APIAccess{Verb: "get", Path: "/", Status: 404}}
		return report
	}
	lines := New(append(failures("TestA", 3, refused("down")), failures("TestB", 2, refused("disk full"))...)).Explanations(Page{})
	expectOnce(t, lines[:1], "does not serve GET /")
	expectOnce(t, lines, "5 tests fail", `another error in 2 tests, such as "web" in TestB0: disk full`)
}

func TestEachNoteAppearsOnce(t *testing.T) {
	all := failures("Test", 20, nil)
	for i := range all {
		f := &all[i]
		f.ExpectsControls = true
		switch i % 4 {
		case 0:
			f.PassesWith = suite.SlowTest
		case 1:
			f.PassesAgain = true
		case 2:
			f.Repetition.State = ""
		case 3:
			f.Repetition.State = wire.Passed
			f.FailsWith = []suite.Slowness{suite.SlowTest, suite.SlowController}
		}
	}
	o := New(append(all, all...)) // as with -count=2
	expectOnce(t, o.Notes(Page{}),
		"sensitive to timing: Test0, Test4, Test8 and 2 more pass if the requests of the test take longer",
		"Test1, Test5, Test9 and 2 more pass when the run is repeated",
		"the control runs did not reach Test2, Test6, Test10 and 2 more",
		"did not reach the failures",
		"Test3, Test7, Test11 and 2 more are not explained, because they pass")
	expectOnce(t, o.Listing(), "Test17")
}

func TestUsersTextStaysTextAndFits(t *testing.T) {
	text := "\x1b[2J%s\n::error::" + strings.Repeat("長", 150) + strings.Repeat("x", 300) + "\r"
	all := failures(text, 5, withError(text))
	for i := range all {
		all[i].PassesWith = suite.SlowController
	}
	for _, width := range []int{40, 80, 100} {
		page := Page{Width: width, Margin: 10}
		o := New(all)
		lines := append(o.Explanations(page), o.Notes(page)...)
		for _, line := range lines {
			columns := len([]rune(line)) + strings.Count(line, "長")
			if page.Margin+columns > width || strings.ContainsFunc(line, unicode.IsControl) {
				t.Errorf("expected printable text within %d columns, found %q", width, line)
			}
		}
		if joined := strings.Join(lines, ""); !strings.Contains(joined, `\x1b[2J%s`) {
			t.Errorf("expected the escaped text, found %s", joined)
		}
	}
}

func TestACommandIsNeverBroken(t *testing.T) {
	const command = "vmreplay show 0123abcd"
	for _, width := range []int{30, 50, 100} {
		lines := Page{Width: width, Margin: 10}.FitCommand("to see each step of the failed test:", command)
		if !strings.HasSuffix(lines[len(lines)-1], command) {
			t.Errorf("width %d: expected the command on one line, found %q", width, lines)
		}
	}
}

func TestTheMessageOfTheAssertionIsRepeatedOnce(t *testing.T) {
	report := withError("down")
	report.Message = "Expected\n    <int>: 2\nto equal\n    <int>: 3"
	expectOnce(t, New(failures("Test", 3, report)).Explanations(Page{}), "its message: Expected <int>: 2 to equal <int>: 3")
}
