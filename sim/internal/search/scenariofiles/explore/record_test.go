package explore

import (
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// searched returns the report of a finished search, after change has edited it.
func searched(change func(*finding.Report)) *finding.Report {
	r := SingleRun("calm", "calm.yaml", "all", 1)
	change(r)
	return r
}

func withFinding(f finding.Finding) func(*finding.Report) {
	return func(r *finding.Report) { r.Findings = []finding.Finding{f} }
}

func TestTheRecordOfASearch(t *testing.T) {
	unchanged := func(*finding.Report) {}
	fresh := withFinding(finding.Finding{ID: "0badc0de", Consequence: consequence.Minor})
	outage := withFinding(finding.Finding{ID: "0badc0de", Consequence: consequence.Outage})
	unsettled := withFinding(finding.Finding{ID: "0badc0de", Consequence: consequence.Drift, Doubt: finding.NeedsShrinking})
	lacking := finding.Finding{ID: "0badc0de", Consequence: consequence.Drift, Doubt: "an answer"}
	lacking.SetLacksInput(true)
	acceptedLacking := lacking
	acceptedLacking.Known = &finding.Known{}
	introduced := func(add func(*finding.Report)) func(*finding.Report) {
		return func(r *finding.Report) {
			add(r)
			r.Findings[0].MarkIntroduced()
		}
	}
	regression := Session{FailOn: consequence.Regression}
	hangs := func(r *finding.Report) { r.NoVerdict = []finding.NoVerdict{{Status: report.Hung}} }
	noRun := func(r *finding.Report) { r.Interrupted, r.Schedules = true, finding.PhaseCounts{} }
	unsearched := func(r *SessionResult) { r.Planned.Plan(SearchItem("other.yaml", "other", "all")) }
	lowCoverage := func(r *SessionResult) { r.Require("--min-coverage", verdict.Failed, "found 3%") }
	for _, c := range []struct {
		name     string
		session  Session
		report   func(*finding.Report)
		more     func(*SessionResult)
		code     int
		headline string
	}{
		{name: "nothing is found", report: unchanged, headline: "nothing was found ("},
		{name: "a new finding", report: fresh, code: 1, headline: "1 new finding"},
		{name: "a known finding", report: withFinding(finding.Finding{ID: "0badc0de", Known: &finding.Known{}})},
		{name: "a doubtful finding", report: withFinding(finding.Finding{ID: "0badc0de", Doubt: "the exact latencies of its run"})},
		{name: "a stub would settle a doubt", report: withFinding(lacking), code: 3, headline: "no verdict"},
		{name: "a stub would settle a doubt below the gate", session: Session{FailOn: consequence.Outage}, report: withFinding(lacking)},
		{name: "a stub would settle the doubt about a known finding", report: withFinding(acceptedLacking)},
		{name: "an analysis is cut short", report: unsettled, code: 3, headline: "no verdict"},
		{name: "an analysis below the gate is cut short", session: regression, report: unsettled},
		{name: "an update accepts no failure without its analysis", session: Session{UpdateBaseline: true}, report: unsettled, code: 3},
		{name: "a finding below the gate", session: Session{FailOn: consequence.Drift}, report: fresh},
		{name: "an outage without a base advises", session: regression, report: outage},
		{name: "a change introduces an outage", session: regression, report: introduced(outage), code: 1},
		{name: "a change introduces a minor finding", session: regression, report: introduced(fresh)},
		{name: "a run hangs", report: hangs, code: 3, headline: "inconclusive"},
		{name: "no run ends", report: noRun, code: 3, headline: "no verdict"},
		{name: "a scenario is left out", report: unchanged, more: unsearched, code: 3, headline: "1 of the planned searches did not start; no verdict"},
		{name: "a finding ends the search early", report: fresh, more: unsearched, code: 1},
		{name: "low coverage", report: unchanged, more: lowCoverage, code: 1, headline: "--min-coverage fails"},
		{name: "an update accepts a finding", session: Session{UpdateBaseline: true}, report: fresh},
		{name: "an update accepts no hang", session: Session{UpdateBaseline: true}, report: hangs, code: 3},
		{name: "an update accepts no low coverage", session: Session{UpdateBaseline: true}, report: fresh, more: lowCoverage, code: 1},
	} {
		t.Run(c.name, func(t *testing.T) {
			reports := []*finding.Report{searched(c.report)}
			result := &SessionResult{Reports: reports, Summary: finding.Summarize(reports)}
			result.recordSearch(SearchItem("calm.yaml", "calm", "all"), reports)
			if c.more != nil {
				c.more(result)
			}
			record := c.session.Judge(result)
			result.Conclude(record)
			if code := record.Code().Int(); code != c.code {
				t.Errorf("expected exit code %d, found %d: %v", c.code, code, record.Objections())
			}
			if headline := result.Summary.Headline(); !strings.Contains(headline, c.headline) {
				t.Errorf("expected %q in the headline, found %q", c.headline, headline)
			}
			objects := len(reports[0].Objections) > 0
			if passes := c.code == 0; result.Outcome.OK != passes || objects == passes {
				t.Errorf("expected the JSON to agree with exit code %d, found %+v", c.code, result.Outcome)
			}
		})
	}
}

func TestTheRecordOfMergedShards(t *testing.T) {
	objecting := func(kind verdict.Kind, result verdict.ItemResult) func(*finding.Report) {
		return func(r *finding.Report) {
			r.Objections = []finding.Objection{{Kind: string(kind), Result: result.String()}}
		}
	}
	for name, c := range map[string]struct {
		shard func(*finding.Report)
		code  int
	}{
		"a shard reaches its time limit":          {func(r *finding.Report) { r.Interrupted = true }, 0},
		"a shard had another gate":                {objecting(verdict.Finding, verdict.Failed), 0},
		"a signal stops a shard":                  {objecting(verdict.Command, verdict.Unfinished), 3},
		"no schedule runs":                        {func(r *finding.Report) { r.Schedules = finding.PhaseCounts{} }, 3},
		"an earlier release abandons an analysis": {func(r *finding.Report) { r.Unfinished = []string{"converges"} }, 3},
	} {
		reports := []*finding.Report{searched(c.shard)}
		record := new(Session).Judge(Merged(reports))
		RecordShards(record, reports)
		if code := record.Code().Int(); code != c.code {
			t.Errorf("%s: expected exit code %d, found %d", name, c.code, code)
		}
	}
}
