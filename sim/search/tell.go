package search

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/story/check"
	"github.com/vmreplay/vmreplay/sim/story/fault"
	"github.com/vmreplay/vmreplay/sim/story/syntax"
)

// mostUnknown is how many objects a reader is told of.
const mostUnknown = 3

// tell tells in plain sentences why the run of a finding fails, beside its neighbour that passes.
// smallest says that no smaller schedule fails so.
func (p *Player) tell(failing *sim.Result, f *Finding, smallest bool) []string {
	lines := slices.Concat(p.difference(failing), p.waiting(failing, f.Cause), f.Code.Tell())
	for _, one := range f.Schedule {
		if less := fault.Shorter(one); less > 0 && smallest {
			lines = append(lines, fmt.Sprintf("It takes a delay of %s: with %s this does not happen.", syntax.ShortDuration(one.Delay), syntax.ShortDuration(less)))
		}
		lines = append(lines, fmt.Sprintf("In a real cluster that is %s.", fault.Means(one)))
	}
	return slices.Compact(lines)
}

// difference tells what a process writes otherwise, and what it did not know then. Of a hot loop
// that writes nothing else, it tells what the process did not know at the end.
func (p *Player) difference(failing *sim.Result) (lines []string) {
	say := func(format string, args ...any) { lines = append(lines, fmt.Sprintf(format, args...)) }
	steps := failing.Trace.Steps
	d, at, ok := p.differs(failing)
	if !ok {
		if last := len(steps) - 1; p.firstFailed(failing).Name == check.HotLoop && last >= 0 && p.under[steps[last].Point.Process] {
			return unknownAt(steps, moment{step: last, unknown: behind(steps, steps[last].Point.Process)})
		}
		return nil
	}
	when := "nothing goes wrong"
	if others := p.written.faults; len(others) > 0 {
		when = "only this goes wrong (" + strings.Join(stories(others), ", and ") + ")"
	}
	if d.Omitted {
		say("%s leaves out a write that it makes when %s: %s.", d.Process, when, d.Write)
	} else {
		say("%s makes a write that it does not make when %s: %s.", d.Process, when, d.Write)
	}
	lines = append(lines, unknownAt(steps, at)...)
	if d.Unheard != "" {
		say("There it follows an event that never comes here: %s.", d.Unheard)
	}
	if d.Failed != "" {
		say("Before, this had failed: %s.", d.Failed)
	}
	return lines
}

// unknownAt tells what a process did not know at a moment.
func unknownAt(steps []engine.Step, at moment) (lines []string) {
	refs := slices.SortedFunc(maps.Keys(at.unknown), func(a, b engine.Ref) int { return cmp.Compare(a.String(), b.String()) })
	for _, ref := range refs[:min(len(refs), mostUnknown)] {
		lines = append(lines, fmt.Sprintf("At %s, when it decided, %s.", check.FormatTime(steps[at.step].At), knew(steps[:at.step+1], ref, at.unknown[ref])))
	}
	return lines
}

// waiting tells of a key that is not forgotten, but comes back too late.
func (p *Player) waiting(failing *sim.Result, c Cause) []string {
	if c.State != check.KeyWaits {
		return nil
	}
	for _, k := range p.keys(failing.Trace, p.firstFailed(failing).At) {
		if idOf(k) == [3]string{c.Process, c.Queue, c.Key} && k.State() == check.KeyWaits {
			return []string{"When the check fails, " + k.Fate() + "."}
		}
	}
	return nil
}

// knew says what a process knew of an object, beside what the server had.
func knew(steps []engine.Step, ref engine.Ref, old bool) string {
	for _, s := range slices.Backward(steps) {
		for _, c := range s.Changes {
			switch {
			case c.Ref != ref || c.After == nil:
			case old:
				return fmt.Sprintf("its cache had an old state of %s, which was written anew at %s", ref, check.FormatTime(s.At))
			case c.Before == nil:
				return fmt.Sprintf("its cache did not have %s, which is there since %s", ref, check.FormatTime(s.At))
			}
		}
	}
	return fmt.Sprintf("%s was not as it is in the run that passes", ref)
}
