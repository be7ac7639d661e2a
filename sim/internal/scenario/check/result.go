package check

import (
	"strconv"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// A Result is the outcome of one check in one run.
type Result struct {
	Name string
	OK   bool
	// Message describes what was found. It is one line if the check passed, and may be several
	// lines of at most 160 columns if it failed.
	Message string
	// Vacuous reports that the run did not exercise the check, for example because its trigger
	// never happened. Such a check fails or passes depending on its type and on whether the checks
	// are relaxed for injected faults (see Grace).
	Vacuous bool
	// Lacks is set for a check that has passed, but could not have failed. It names the premise that the run lacks.
	Lacks string `json:",omitempty"`
	// After is the step that violated the check, and thus a likely cause. It is set only for checks
	// that are evaluated after each write.
	After engine.Point
	// At is the time since the start of the run at which the check passed or failed.
	At  time.Duration
	Pos syntax.Pos
	// Symptom tells the failures of an Oracle apart. It holds no names or values.
	// For ExpressionsFitSchemas, it identifies the part of the expression.
	Symptom string `json:",omitempty"`
	// DroppedKeys holds the keys that concern the check and were dropped with work left, also those that Message omits.
	DroppedKeys state.KeySet `json:"-"`
}

// FormatTime formats a virtual time exactly and compactly: "15m0s" for whole minutes, "5ms" below
// one second, and otherwise in seconds, as in "81.945s".
func FormatTime(d time.Duration) string {
	if d < time.Second || d%time.Minute == 0 {
		return d.String()
	}
	digits := strconv.FormatFloat(d.Seconds(), 'f', 9, 64) // more digits would show float64 rounding errors
	return strings.TrimRight(strings.TrimRight(digits, "0"), ".") + "s"
}

// Limits of a message: the width of a line, and the number of lines into which a long line is
// wrapped before it is truncated.
const (
	maxColumns = 160
	maxBreaks  = 4
)

// joinLines joins the non-empty lines into a message and wraps long ones.
func joinLines(lines ...string) string {
	var all []string
	for _, line := range lines {
		if line != "" {
			all = append(all, wrap(line)...)
		}
	}
	return strings.Join(all, "\n")
}

// wrap breaks a line at spaces into lines of at most maxColumns. Continuation lines are indented by
// four more columns. The IDs of findings digest the first line of some messages, so the rule must not change, and
// textfit.Wrap cannot replace it.
func wrap(line string) []string {
	letters := []rune(line)
	body := strings.TrimLeft(line, " ")
	indent := strings.Repeat(" ", len(line)-len(body)+4)
	var lines []string
	for len(letters) > maxColumns && len(lines) < maxBreaks-1 {
		cut := maxColumns
		for i := maxColumns; i > maxColumns/2; i-- {
			if letters[i] == ' ' {
				cut = i
				break
			}
		}
		lines = append(lines, string(letters[:cut]))
		letters = []rune(indent + strings.TrimLeft(string(letters[cut:]), " "))
	}
	if len(letters) > maxColumns {
		letters = append(letters[:maxColumns-3], []rune("...")...)
	}
	return append(lines, string(letters))
}
