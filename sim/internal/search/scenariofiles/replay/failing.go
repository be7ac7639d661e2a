package replay

import (
	"fmt"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// maxErrorLength is how many characters of a reconcile's error a remark has.
const maxErrorLength = 300

// failingRemark warns if a run passes while reconciles keep failing. The operator may then never have reached the code
// that the scenario is meant to test.
func failingRemark(r *run.Result) []string {
	if r.Status != run.Judged || r.Red() {
		return nil
	}
	all := state.StillFailing(r.Trace)
	if len(all) == 0 {
		return nil
	}
	worst, others := all[0], ""
	if len(all) > 1 {
		others = fmt.Sprintf(" (1 of %d such keys)", len(all))
	}
	text := strings.Join(strings.Fields(worst.Error), " ")
	if runes := []rune(text); len(runes) > maxErrorLength {
		text = string(runes[:maxErrorLength]) + "..."
	}
	return []string{fmt.Sprintf("%s passes, but the last %d reconciles of %s%s in %s failed: %s", r.Scenario.Metadata.Name, worst.Count, worst.Key, others, worst.Process, text)}
}
