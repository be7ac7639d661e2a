package execute

import (
	"os"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

func TestReportBeforeACrashIsKept(t *testing.T) {
	const report = `WARNING: DATA RACE
Write at 0x01 by goroutine 7:
  example.com/m.add()
      /m/add.go:3 +0x1

Previous read at 0x01 by goroutine 8:
  example.com/m.get()
      /m/get.go:5 +0x1
==================
`
	entries, err := newJournal()
	if err != nil {
		t.Fatal(err)
	}
	defer entries.remove()
	var printed strings.Builder
	c := suite.Invocation{Plan: &suite.FaultPlan{}, Stderr: &printed}
	const pid = 7
	log := detectorSettings(&c, nil, entries).LogOf(pid)
	if err := os.WriteFile(log, []byte(report+report), 0o600); err != nil {
		t.Fatal(err)
	}
	running := &suite.TestRun{Test: wire.Test{Kind: wire.GoTest, Name: "TestAdd"}}
	r := &suite.SuiteResult{Tests: []*suite.TestRun{running}, Unfinished: []wire.Test{running.Test}}
	addDataRaces(r, wire.DetectorOutput{Text: report, End: int64(len(report))}, nil, 0, c.Module)

	closeDetectorLog(&c, r, pid, entries)
	if len(r.DataRaces) != 2 || r.DataRaces[1].Test != running || printed.String() != report {
		t.Errorf("want the second report once, for the running test, got %+v and the output\n%s", r.DataRaces, &printed)
	}
	if _, err := os.Stat(log); err == nil {
		t.Errorf("%s still exists", log)
	}
}
