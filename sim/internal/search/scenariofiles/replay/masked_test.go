package replay

import (
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
)

func TestAScenarioThatLacksAMaskedValueHasNoVerdict(t *testing.T) {
	t.Setenv(mask.EnvShared, "")
	t.Cleanup(func() { mask.Begin(nil, "", nil) })
	s := &run.LoadedScenario{Scenario: &scenario.Scenario{Pos: scenario.Pos{File: "found.yaml"}}}
	s.Given.Objects = []scenario.Object{{Pos: scenario.Pos{File: "fixtures/login.yaml"}}}
	for _, c := range []struct {
		file, value string
		isLacking   bool
	}{
		{"found.yaml", "", true},
		{"fixtures/login.yaml", "", true},
		{"above/vmreplay.yaml", "", true},
		{"other.yaml", "", false},
		{"found.yaml", "dummy-of-the-shell", false},
	} {
		t.Setenv("HOOK_TOKEN", c.value)
		mask.Begin(nil, "", nil)
		mask.Restore(c.file, []byte("token: masked-HOOK_TOKEN-variable"))
		warnings := maskedInputs(s)
		isLacking := len(warnings) == 1 && warnings[0].LeavesNoVerdict && strings.Contains(warnings[0].Message, "HOOK_TOKEN")
		if isLacking != c.isLacking || !isLacking && len(warnings) > 0 {
			t.Errorf("%+v: got %+v", c, warnings)
		}
	}
}
