package realrun

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

func TestTheVerdictCoversAllTestsOfOneName(t *testing.T) {
	for states, want := range map[string]wire.TestState{
		"running passed running failed":   wire.Failed,
		"running failed running passed":   wire.Failed,
		"running passed running skipped":  wire.Passed,
		"running skipped running skipped": wire.Skipped,
		"running passed running":          wire.Running,
		"running passed":                  "",
	} {
		var reports bytes.Buffer
		json.NewEncoder(&reports).Encode(wire.RealEvent{Test: "a predecessor", Failure: &wire.FailedAssertion{}})
		for state := range strings.FieldsSeq(states) {
			json.NewEncoder(&reports).Encode(wire.RealEvent{Test: "an entry", State: wire.TestState(state)})
		}
		var r RealResult
		if r.read(&reports, "an entry", 2, suite.Module{}); r.State != want || (r.Failure != nil) != (want == wire.Failed) {
			t.Errorf("%s: want %q, got %q with the failure %v", states, want, r.State, r.Failure)
		}
	}
}
