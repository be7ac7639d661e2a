package export

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// A loop shows as an object that never stops changing. The probe of a loop has no value: it reads the resourceVersion, or
// the UID if the operator keeps creating objects. A probe without a name reads all objects of its kind.

// A loopCheck is a failed check that is about a loop.
type loopCheck struct {
	check.Result
	// countsRequests reports that requests which change nothing fail the check too.
	countsRequests bool
}

// asLoop returns a failed check as one about a loop, or nil.
func asLoop(r *run.Result, failed check.Result) *loopCheck {
	if failed.Name == check.HotLoop {
		return &loopCheck{failed, true}
	}
	for _, c := range r.Scenario.Expect {
		if c.Name != failed.Name || failed.Vacuous {
			continue
		}
		switch c.Demand.(type) {
		case *check.LoopsEnd:
			return &loopCheck{failed, true}
		case *check.FlappingEnds, *check.GrowthEnds, *check.Settles:
			return &loopCheck{failed, false}
		}
	}
	return nil
}

// shortestRest is the least time for which the objects of a loop that creates them must stay the same. The script
// looks once a second, and may miss an object that exists only for a moment.
const shortestRest = 30 * time.Second

var errInvisibleLoop = errors.New("expected a loop that keeps changing an object, found one whose requests change nothing, which kubectl cannot see")

// expectNoLoop states that the object of the loop stops changing.
func (p *planner) expectNoLoop(last action) error {
	from := (p.at(last.step) + p.Trace.End) / 2 // the second half has little but the loop
	if err := p.findLoop(from); err != nil {
		return err
	}
	all := p.changesOf(p.want.ref, p.createsAgain, p.at(last.step))
	since := func(t time.Duration) []time.Duration {
		i, _ := slices.BinarySearch(all, t)
		return all[i:]
	}
	if len(since(from)) < 2 || p.loop.countsRequests && len(since(p.Trace.End-time.Minute)) <= state.MaxWritesPerMinute(false) {
		return errInvisibleLoop
	}
	// The rest must outlast the loop's pauses, but not those of a fix that polls.
	recent := since(from)[max(0, len(since(from))-20):]
	if p.hold = roundUp(longestGap(recent[0], recent, p.Trace.End)*3/2 + time.Second); p.hold > longestWait {
		return tooLong(p.hold)
	}
	if p.createsAgain {
		p.hold = max(p.hold, shortestRest)
	}
	if p.awaitOperator(last.step, len(p.Trace.Steps)); !p.sawOperator {
		return fmt.Errorf("the operator writes nothing to wait for, so a cluster without it would pass the check that %s", p.claim)
	}
	previous := p.at(last.step)
	for _, at := range all {
		if at-previous > p.hold*2/3 { // the loop has not begun yet
			p.lead = roundUp(at - p.at(last.step))
		}
		previous = at
	}
	if p.pause(p.lead); p.lead > longestWait {
		return tooLong(p.lead)
	}
	p.noSpec = errors.New("a loop can only be a script: export one instead")
	return nil
}

// findLoop sets the probe to what the operator writes most often from a time on.
func (p *planner) findLoop(from time.Duration) error {
	var busiest engine.Ref
	writes, ofKind, created := map[engine.Ref]int{}, map[engine.Ref]int{}, map[engine.Ref][]engine.Ref{}
	kindOf := func(ref engine.Ref) engine.Ref { return engine.Ref{Kind: ref.Kind, Namespace: ref.Namespace} }
	for _, o := range p.ledger.Objects {
		for i, r := range o.Revisions {
			if r.By != state.ByOperator || p.at(r.Step) < from || p.loop.After.Kind != "" && p.loop.After.Kind != o.Ref.Kind {
				continue
			}
			kind := kindOf(o.Ref)
			if writes[o.Ref], ofKind[kind] = writes[o.Ref]+1, ofKind[kind]+1; i == 0 {
				created[kind] = append(created[kind], o.Ref)
			}
			if ofKind[kind] > ofKind[kindOf(busiest)] || kind == kindOf(busiest) && writes[o.Ref] > writes[busiest] {
				busiest = o.Ref
			}
		}
	}
	kind, ok := p.locate(kindOf(busiest))
	if len(writes) == 0 || !ok {
		return errInvisibleLoop
	}
	field, made := "resourceVersion", created[kind.ref]
	if p.createsAgain = len(made) > 1; p.createsAgain {
		field = "uid"
		for _, o := range p.ledger.Objects { // a fix may never create these, so no step may wait for them
			if kindOf(o.Ref) == kind.ref {
				p.violation.Differences = append(p.violation.Differences, state.Difference{Object: o.Ref})
			}
		}
	}
	if o, isNamed := p.locate(busiest); isNamed && (!p.createsAgain || len(slices.Compact(made)) == 1) {
		p.claim, p.want = o.String()+" stops changing", probe{object: o, path: "{.metadata." + field + "}"}
		return nil
	}
	if kind.ref.Namespace == "" || !slices.ContainsFunc(p.steps, func(s step) bool { return s.verb == create && s.ref.Namespace == kind.ref.Namespace }) {
		return fmt.Errorf("expected a loop with a fixed name, or in the namespace of the test, found one of %s", busiest)
	}
	p.claim, p.want = "the "+kind.kind+" objects stop changing", probe{object: kind, path: "{.items[*].metadata." + field + "}"}
	return nil
}

// changesOf returns when the probe of a loop gets another value, from a time on.
func (r recording) changesOf(ref engine.Ref, onlyUIDs bool, from time.Duration) (times []time.Duration) {
	note := func(step int) {
		if step != state.BeforeStart && step != state.Never && r.Trace.Steps[step].At >= from {
			times = append(times, r.Trace.Steps[step].At)
		}
	}
	for _, o := range r.ledger.Objects {
		if o.Ref.Kind != ref.Kind || o.Ref.Namespace != ref.Namespace || ref.Name != "" && o.Ref.Name != ref.Name {
			continue
		}
		for i, revision := range o.Revisions {
			if i == 0 || !onlyUIDs {
				note(revision.Step)
			}
		}
		note(o.Deleted)
	}
	slices.Sort(times)
	return times
}

// longestGap returns the longest part of a period that has none of the given times.
func longestGap(from time.Duration, times []time.Duration, to time.Duration) (longest time.Duration) {
	for _, at := range times {
		longest, from = max(longest, at-from), at
	}
	return max(longest, to-from)
}

// restsIn reports whether the script's check of a loop would pass in a rehearsal. A hot loop ends the run early, and
// fails.
func (p rehearser) restsIn(r recording) bool {
	from := r.Trace.Steps[r.Events[len(r.Events)-1].Step].At + p.lead
	return longestGap(from, r.changesOf(p.want.ref, p.createsAgain, from), r.Trace.End) >= p.hold
}

// scriptRest takes the timeout.
const scriptRest = `
# rests SECONDS NAMESPACE OBJECTS JSONPATH waits until the value has not changed for that long.
rests() {
  local found last= since=$SECONDS end=$((SECONDS + $1 + ${TIMEOUT:-%d}))
  while :; do
    found=$(k -n "$2" get "$3" --ignore-not-found -o "jsonpath=:$4") || exit 2
    if [[ $found != "$last" ]]; then since=$SECONDS; elif ((SECONDS - since >= $1)); then return; fi
    ((SECONDS < end)) || { printf '%%s %%s: expected no change for %%s s, found the last one %%s s ago\n' "$3" "$4" "$1" $((SECONDS - since)); return 1; }
    last=$found
    sleep 1
  done
}
`

// rest returns the call that waits for the end of a loop.
func (p script) rest() string {
	return fmt.Sprint("rests ", seconds(p.hold), " ", shellWord(p.want.ref.Namespace), " ", p.want.target(), " ", shellWord(p.want.path))
}
