package summary

import (
	"fmt"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/session"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

func TestARefusedConnectionIsNamedInAPassingRun(t *testing.T) {
	r := session.SuiteRecord{SuiteResult: suite.SuiteResult{Remarks: []wire.Remark{{Kind: wire.NoNetwork, Subject: "127.0.0.1:5432"}}}}
	if got := fmt.Sprint(notesOn(&r, "")); !strings.Contains(got, "could not reach 127.0.0.1:5432") {
		t.Errorf("want the address in %s", got)
	}
}

func TestEveryTestThatNeedsTheNetworkIsNamed(t *testing.T) {
	var r session.SuiteRecord
	for i, kind := range []wire.RemarkKind{wire.NoNetwork, wire.DirectEtcd, wire.NoNetwork, wire.NoNetwork, wire.NoNetwork} {
		test := wire.Test{Kind: wire.GoTest, Name: fmt.Sprint("Test", i)}
		r.Lacks = append(r.Lacks, suite.TestLack{Test: test, Remarks: []wire.Remark{{Kind: kind, Subject: "registry.invalid"}}})
	}
	const want = `4 tests need the network, which a simulated suite lacks: "Test0", "Test2", "Test3", "Test4"`
	if got := fmt.Sprint(notesOn(&r, "")); !strings.Contains(got, want) {
		t.Errorf("want %s in %s", want, got)
	}
}

func TestAFocusIsTheOnlyNoteOnItsFailure(t *testing.T) {
	run := session.SuiteRecord{SuiteResult: suite.SuiteResult{Ending: suite.Exited, ExitCode: 197}}
	if notes := notesOn(&run, ""); len(notes) != 1 || !strings.Contains(notes[0], "remove FIt") {
		t.Errorf("got %q", notes)
	}
}
