package summary

import (
	"regexp"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/judge"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/session"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

func TestWhatTheServerLacksComesFirst(t *testing.T) {
	early := wire.Remark{Kind: wire.Unserved, Subject: "GET /flagz"}
	late := wire.Remark{Kind: wire.Unserved, Subject: "GET /statusz"}
	absent := wire.Remark{Kind: wire.AbsentAPI, Subject: "example.com/v1"}
	for name, c := range map[string]struct {
		change    func(*session.SuiteRecord)
		firstLine string
	}{
		"an ignored flag": {func(*session.SuiteRecord) {}, `may come from vmreplay: .* ignores`},
		"a path of the failed test precedes an earlier one": {func(r *session.SuiteRecord) {
			r.Remarks = append(r.Remarks, early, late)
			r.Failures[0].Remarks = []wire.Remark{late}
		}, `may come from vmreplay: .* does not serve GET /statusz, GET /flagz$`},
		"an API that a real server lacks too": {func(r *session.SuiteRecord) {
			r.Remarks = []wire.Remark{absent}
			r.Failures[0].Remarks = r.Remarks
		}, `^vmreplay: ./a: the API server does not serve example.com/v1,`},
		"the probe of a passing test": {func(r *session.SuiteRecord) { r.Remarks = []wire.Remark{absent} }, `"web" keeps failing`},
		"a timeout": {func(r *session.SuiteRecord) {
			r.SuiteResult = suite.SuiteResult{Ending: suite.TimedOut, Unfinished: []wire.Test{{Name: "TestOne"}}, UnfinishedRemarks: []wire.Remark{absent}}
		}, `does not serve example.com/v1,`},
		"a passing suite": {func(r *session.SuiteRecord) {
			r.SuiteResult = suite.SuiteResult{Remarks: []wire.Remark{early, absent}}
		}, `^vmreplay: ./a: the simulated API server does not serve GET /flagz$`},
	} {
		r := timingSensitiveSuite("./a", 1)
		c.change(&r)
		s := &PlainSummary{Records: &session.SessionRecords{Runs: []session.SuiteRecord{r}}}
		s.Verdict = judge.Plain(judge.FinishedCommand{Records: s.Records, ExitCode: r.ExitCode})
		var out strings.Builder
		s.Print(&out)
		first, _, _ := strings.Cut(strings.ReplaceAll(out.String(), "\nvmreplay:       ", " "), "\n")
		if !regexp.MustCompile(c.firstLine).MatchString(first) {
			t.Errorf("%s: expected a first line that matches %s, found\n%s", name, c.firstLine, &out)
		}
	}
}

func TestARejectedFlagDoesNotComeFromTheSimulation(t *testing.T) {
	r := timingSensitiveSuite("./a", 1)
	r.SuiteResult = suite.SuiteResult{ExitCode: 2, EndedByFramework: true, Remarks: []wire.Remark{{Kind: wire.StartedProgram, Subject: "git"}}}
	if notes := strings.Join(notesOn(&r, ""), "\n"); strings.Contains(notes, mayComeFromVmreplay) {
		t.Errorf("expected no doubt about the simulation, found\n%s", notes)
	}
}
