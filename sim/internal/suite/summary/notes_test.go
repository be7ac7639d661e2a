package summary

import (
	"fmt"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/session"
)

func TestARefusedConnectionIsNamedInAPassingRun(t *testing.T) {
	for skipped, want := range []string{"could not reach 127.0.0.1:5432", "why it skips 1 test"} {
		r := session.SuiteRecord{SuiteResult: suite.SuiteResult{Counts: suite.Totals{Skipped: skipped}, Remarks: []wire.Remark{{Kind: wire.NoNetwork, Subject: "127.0.0.1:5432"}}}}
		r.RemarkedSkips = skipped
		r.SkipRemarks = r.Remarks[:skipped]
		if got := fmt.Sprint(notesOn(&r, "")); !strings.Contains(got, want) {
			t.Errorf("want %q in %s", want, got)
		}
	}
}

func TestAFocusIsTheOnlyNoteOnItsFailure(t *testing.T) {
	run := session.SuiteRecord{SuiteResult: suite.SuiteResult{Ending: suite.Exited, ExitCode: 197}}
	if notes := notesOn(&run, ""); len(notes) != 1 || !strings.Contains(notes[0], "remove FIt") {
		t.Errorf("got %q", notes)
	}
}
