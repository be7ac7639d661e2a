package command

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/search/directed"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/explore"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

func TestNotReproducedNeedsARun(t *testing.T) {
	for name, c := range map[string]struct {
		outcome directed.Reproduction
		result  verdict.ItemResult
	}{
		"the finding decides":    {directed.Reproduction{Verdict: directed.Reproduced}, verdict.Passed},
		"some run comes nearest": {directed.Reproduction{Verdict: directed.NotReached, Nearest: &directed.Nearest{}}, verdict.Passed},
		"no run ends":            {directed.Reproduction{Verdict: directed.NotReached}, verdict.Unfinished},
	} {
		record := verdict.NewRecord()
		recordReproduction(record, c.outcome)
		if record.Result() != c.result {
			t.Errorf("%s: expected the search to be %v, found %v", name, c.result, record.Result())
		}
	}
}

func TestNotReproducedNeedsTheWholeSource(t *testing.T) {
	reports := &explore.SessionResult{Summary: &render.Summary{}}
	recordReproduction(&reports.Planned, directed.Reproduction{Verdict: directed.NotReached, Nearest: &directed.Nearest{}})
	requireParsed(reports, nil)
	if !reports.Planned.Passed() {
		t.Errorf("expected a pass while every file parses, found %v", reports.Planned.Objections())
	}
	requireParsed(reports, coverage.UnparsedFiles{{File: "a.go"}})
	if reports.Planned.Result() != verdict.Unfinished || reports.Summary.Nothing != "no verdict: vmreplay cannot parse a.go" {
		t.Errorf("expected no verdict, found %v and %q", reports.Planned.Result(), reports.Summary.Nothing)
	}
}
