package search

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/story/check"
	"github.com/vmreplay/vmreplay/sim/story/fault"
	"github.com/vmreplay/vmreplay/sim/story/syntax"
)

// mostUnknown is how many objects a reader is told of.
const mostUnknown = 3

// tell tells in plain sentences why a run fails, beside its neighbour that passes. smallest
// says that no smaller schedule fails so.
func (p *Player) tell(failing *engine.Trace, schedule fault.Schedule, smallest bool, code Code) (lines []string) {
	say := func(format string, args ...any) { lines = append(lines, fmt.Sprintf(format, args...)) }
	if d, at, ok := p.differs(failing); ok {
		when := "nothing goes wrong"
		if others := p.written.faults; len(others) > 0 {
			when = "only this goes wrong (" + strings.Join(stories(others), ", and ") + ")"
		}
		if d.Omitted {
			say("%s does not do this, and does it when %s: %s.", d.Process, when, d.Write)
		} else {
			say("%s does this, and does not when %s: %s.", d.Process, when, d.Write)
		}
		refs := slices.SortedFunc(maps.Keys(at.unknown), func(a, b engine.Ref) int { return cmp.Compare(a.String(), b.String()) })
		for _, ref := range refs[:min(len(refs), mostUnknown)] {
			say("At %s, when it decided, %s.", check.FormatTime(failing.Steps[at.step].At), knew(failing.Steps[:at.step+1], ref, at.unknown[ref]))
		}
		if d.Unheard != "" {
			say("There it follows an event that never comes here: %s.", d.Unheard)
		}
		if d.Failed != "" {
			say("Before, this had failed: %s.", d.Failed)
		}
	}
	lines = append(lines, code.Tell()...)
	for _, f := range schedule {
		if less := fault.Shorter(f); less > 0 && smallest {
			say("It takes a delay of %s: with %s this does not happen.", syntax.ShortDuration(f.Delay), syntax.ShortDuration(less))
		}
		say("In a real cluster that is %s.", fault.Means(f))
	}
	return slices.Compact(lines)
}

// knew says what a process knew of an object, beside what the server had.
func knew(steps []engine.Step, ref engine.Ref, old bool) string {
	for _, s := range slices.Backward(steps) {
		for _, c := range s.Changes {
			if c.Ref == ref && c.After != nil {
				if old {
					return fmt.Sprintf("its cache had an old state of %s, which was written anew at %s", ref, check.FormatTime(s.At))
				}
				return fmt.Sprintf("its cache did not have %s, which is there since %s", ref, check.FormatTime(s.At))
			}
		}
	}
	return fmt.Sprintf("%s was not as it is in the run that passes", ref)
}
