package simulator

import (
	"fmt"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine/callstack"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
)

// maxPanicFrames is how many frames of a recovered panic the check's message shows.
const maxPanicFrames = 5

// addRecovered adds a failed no-panic check if a library recovered a panic. Such a panic does not
// end the run. The first line of the message is hashed into the IDs of findings, so it names the
// function but not the line number, and must not change.
func (w *SimulatedCluster) addRecovered(results []check.Result) []check.Result {
	all := w.Engine.Trace().Recovered
	if len(all) == 0 {
		return results
	}
	first, where := all[0], ""
	if len(first.Callers) > 0 {
		where = " in " + callstack.Parse(first.Callers[0]).Declaration()
	}
	lines := []string{fmt.Sprintf("%s panicked%s: %s", first.Process, where, first.Text)}
	for i, frame := range first.Callers[:min(len(first.Callers), maxPanicFrames)] {
		if i == 0 {
			lines = append(lines, "at "+frame)
		} else {
			lines = append(lines, "  called from "+frame)
		}
	}
	text := "controller-runtime or HandleCrash recovered the panic at " + check.FormatTime(first.At)
	if len(all) > 1 {
		text += fmt.Sprintf(", the first of %d in this run", len(all))
	}
	return append(results, check.Result{Name: check.NoPanic, Message: strings.Join(append(lines, text), "\n"), At: first.At, Pos: w.Scenario.Pos})
}
