package triage

import (
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
)

func TestAMinorFindingIsToldIfItIsAloneOrFails(t *testing.T) {
	for gate, fails := range map[consequence.Level]bool{consequence.Unknown: true, consequence.Minor: true, consequence.Drift: false} {
		b := newBench(t)
		b.Settings.FailOn, b.Settings.Layout.FoldMinor = gate, true
		b.report("edited", stated("0000000a", "A label stays", consequence.Minor))
		b.report("edited", stated("0000000b", "Two pods run", consequence.Drift))
		b.report("edited", stated("0000000c", "A port stays", consequence.Minor))
		if len(b.printed) != 3 || !strings.Contains(b.printed[0], "Trigger") || strings.Contains(b.printed[2], "Trigger") != fails {
			t.Errorf("with the gate %q, found:\n%s", gate, strings.Join(b.printed, "\n"))
		}
	}
}
