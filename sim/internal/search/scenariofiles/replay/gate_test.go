package replay

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/build/checkout"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/page"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// A gatedScenario is a scenario without verdicts, and the patch sets under which it is red.
type gatedScenario struct {
	file      string
	isControl bool
	redWith   []string
}

// gateOn judges recorded runs under a series of one patch. The folder pack has the pack's scenarios. lost is how many of the
// last runs have no result.
func gateOn(t *testing.T, lost int, scenarios ...gatedScenario) *GateResult {
	t.Helper()
	p := &scenariofiles.Plan{Subject: &checkout.Subject{}}
	var runs []page.Run
	for _, given := range scenarios {
		sc := &run.LoadedScenario{Scenario: &scenario.Scenario{}}
		sc.Metadata.Name, sc.Metadata.Control, sc.Pos.File = filepath.Base(given.file), given.isControl, given.file
		for _, set := range []string{checkout.None, checkout.All} {
			p.Cases = append(p.Cases, scenariofiles.PlannedRun{Scenario: sc, Variant: set})
			r := report.Result{Scenario: sc.Metadata.Name, Path: given.file, Variant: set, Verdict: report.Pass, Expected: report.Pass}
			if slices.Contains(given.redWith, set) {
				r.Verdict, r.Unexpected, r.Checks = report.Fail, "expected green", []report.Check{{Name: "converges"}}
			}
			runs = append(runs, page.Run{Result: r})
		}
	}
	result, err := (&Gate{Unrated: "pack"}).judge(p, nil, runs[:len(runs)-lost])
	if err != nil {
		t.Fatal(err)
	}
	return result
}

func TestTheRecordOfAGate(t *testing.T) {
	always, unpatched, patched := []string{checkout.None, checkout.All}, []string{checkout.None}, []string{checkout.All}
	ofPack := gatedScenario{file: "pack/known-bug", redWith: always}
	for _, c := range []struct {
		name     string
		scenario gatedScenario
		lost     int
		code     int
	}{
		{"the pack's scenario fails without patches too", gatedScenario{file: "pack/other", redWith: always}, 0, 0},
		{"the pack's control fails without patches too", gatedScenario{file: "pack/calm", isControl: true, redWith: always}, 0, 0},
		{"a patch breaks the pack's scenario", gatedScenario{file: "pack/other", redWith: patched}, 0, 1},
		{"a patch breaks the pack's control", gatedScenario{file: "pack/calm", isControl: true, redWith: patched}, 0, 1},
		{"the patches fix the user's scenario", gatedScenario{file: "own/bug", redWith: unpatched}, 0, 0},
		{"the user's scenario is red with all patches", gatedScenario{file: "own/bug", redWith: always}, 0, 1},
		{"the user's control fails without patches", gatedScenario{file: "own/calm", isControl: true, redWith: unpatched}, 0, 1},
		{"a planned run has no result", gatedScenario{file: "own/fine"}, 1, 3},
	} {
		t.Run(c.name, func(t *testing.T) {
			result := gateOn(t, c.lost, ofPack, c.scenario)
			if code := result.Record.Code().Int(); code != c.code {
				t.Errorf("expected exit code %d, found %d: %v", c.code, code, result.Record.Objections())
			}
			if result.Ownership.OK() != result.Record.Passed() {
				t.Errorf("expected the findings to agree with the exit code %d, found %v", c.code, result.Ownership.Findings)
			}
		})
	}
}

func TestAControlIsUnexpectedEvenIfItsVerdictsSayRed(t *testing.T) {
	runs := []page.Run{{Result: report.Result{Verdict: report.Fail, Expected: report.Fail}}}
	expectGreen(runs)
	if runs[0].AsExpected() {
		t.Errorf("expected a failure in the reports, found %+v", runs[0].Result)
	}
}

func TestAnInertPatchFailsTheRecordOnce(t *testing.T) {
	o := &checkout.Ownership{
		Results:  []report.Result{{Scenario: "fine", Verdict: report.Pass, Expected: report.Pass}},
		Patches:  []checkout.Owner{{Name: "rename", Judged: true}},
		Findings: []checkout.Finding{{Check: checkout.CheckInert, Patch: "rename", Text: "it changes no verdict"}},
	}
	record := verdict.NewRecord()
	recordOwnership(record, o)
	added := Unlisted([]page.Run{{Result: o.Inert()[0]}}, record)
	if record.Code().Int() != 1 || len(added) > 0 {
		t.Errorf("expected exit code 1 and no second row, found %d and %+v", record.Code().Int(), added)
	}
}

func TestAGateNeedsARunWithEachPatch(t *testing.T) {
	series := []checkout.Patch{{Name: "a"}, {Name: "b"}}
	for sets, missing := range map[string]int{"none": 2, "none only-a": 1, "without-a": 1, "without-a without-b": 0, "all": 0} {
		var results []report.Result
		for set := range strings.FieldsSeq(sets) {
			results = append(results, report.Result{Variant: set})
		}
		record := verdict.NewRecord()
		requireEachPatch(record, series, results)
		if got := record.Objections(); len(got) != missing {
			t.Errorf("%s: expected %d patches without a run, found %v", sets, missing, got)
		}
	}
}
