package races

import (
	"cmp"
	"fmt"
	"math"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
	"github.com/vmreplay/vmreplay/sim/story/fault"
)

func senderOf(o *suite.Operation) string {
	switch {
	case o.ByTest():
		return "the test"
	case o.Queue != "":
		return "the controller " + o.Queue
	}
	return "a controller"
}

// objectOf leaves out the namespace, which most suites generate.
func objectOf(o *suite.Operation) string {
	text := strings.TrimSpace(o.Object.Kind + " " + o.Object.Name)
	if o.Point.Detail != "" && !o.IsEvent() {
		return "the " + o.Point.Detail + " of " + text
	}
	return text
}

// sidesOf describes operations, of which some may be nil or equal, in the order in which the failing run has executed them.
func (a *analysis) sidesOf(racing ...*suite.Operation) (sides []Contender) {
	run := a.operations()
	isOfOtherRun := func(o *suite.Operation) bool { return !o.ByTest() && !slices.Contains(run, o) }
	timeOf := func(o *suite.Operation) time.Duration {
		if o.At == 0 || isOfOtherRun(o) {
			return math.MaxInt64
		}
		return o.At
	}
	racing = slices.Compact(filter(racing, func(o *suite.Operation) bool { return o != nil }))
	slices.SortStableFunc(racing, func(a, b *suite.Operation) int { return cmp.Compare(timeOf(a), timeOf(b)) })
	for _, o := range racing {
		side := sideOf(run, o)
		for _, t := range a.result.Tests {
			// The operation may be that of a control run, which has the same points.
			hasCounterpart := t == a.failing && !slices.Contains(run, o) && first(t.Operations, at(o.Point)) != nil
			if slices.Contains(t.Operations, o) || hasCounterpart {
				side.Test, side.Point = t.Name, o.Point.String()
			}
		}
		sides = append(sides, side)
	}
	return sides
}

var verbs = map[string]string{"patch": "patches", "watch": "watches", "deletecollection": "deletes every"}

func sideOf(run []*suite.Operation, o *suite.Operation) Contender {
	switch {
	case o.IsEvent():
		text := "the cache learns that " + objectOf(o) + " is " + strings.ToLower(o.Point.Detail)
		if w := writerOf(run, o); w != nil {
			return Contender{Text: text + " by " + senderOf(w), Stack: w.Stack}
		}
		return Contender{Text: text}
	case o.Point.Verb == suite.VerbRead && o.Object.Name == "":
		return Contender{Text: senderOf(o) + " lists " + objectOf(o) + " from the cache", Stack: o.Stack}
	case o.Point.Verb == suite.VerbRead:
		return Contender{Text: senderOf(o) + " reads " + objectOf(o) + " from the cache", Stack: o.Stack}
	}
	text := senderOf(o) + " " + cmp.Or(verbs[o.Point.Verb], o.Point.Verb+"s") + " " + objectOf(o)
	if o.Status >= http.StatusBadRequest {
		text += fmt.Sprintf(" (%d %s)", o.Status, http.StatusText(o.Status))
	}
	return Contender{Text: text, Stack: o.Stack}
}

// writerOf returns the write that a watch event reports, or nil.
func writerOf(run []*suite.Operation, event *suite.Operation) *suite.Operation {
	return last(run, func(w *suite.Operation) bool {
		return w.At <= event.Raised && slices.ContainsFunc(w.Changes, func(c engine.Change) bool { return c.Ref == event.Object })
	})
}

// relocate corrects the points of sides when the schedule has changed since the run before. With a shorter delay, a test
// polls less often, for example. A point that has moved becomes the nearest one from the same lines.
func (a *analysis) relocate(sides []Contender, before *suite.SuiteResult) {
	for i := range sides {
		side := &sides[i]
		then, now := before.Test(side.Test), a.result.Test(side.Test)
		_, isStall := wire.ParseSyncPoint(side.Point)
		if side.Point == "" || now == nil || isStall {
			continue
		}
		old := first(then.Operations, func(o *suite.Operation) bool { return o.Point.String() == side.Point })
		twins := filter(now.Operations, func(o *suite.Operation) bool {
			return old != nil && named(old.Point)(o) && slices.Equal(o.Stack, old.Stack)
		})
		if len(twins) == 0 {
			side.Test, side.Point = "", ""
			continue
		}
		distance := func(o *suite.Operation) int { return max(o.Point.N-old.Point.N, old.Point.N-o.Point.N) }
		side.Point = slices.MinFunc(twins, func(a, b *suite.Operation) int { return distance(a) - distance(b) }).Point.String()
	}
}

// trigger describes the smallest schedule.
func (a *analysis) trigger() (lines []string) {
	steps := len(a.siblingsIn(a.schedule.Entries))
	if steps > 1 {
		lines = append(lines, fmt.Sprintf("%d earlier specs of its Ordered container run first", steps))
	}
	for _, name := range a.parallelRivals() {
		lines = append(lines, fmt.Sprintf("%q runs in parallel", name))
	}
	tests := treeOf(a.result)
	for _, t := range a.result.Tests {
		isRival := tests.rivalAround(t.Name, a.failing.Name) != nil
		isCountedStep := steps > 1 && slices.Contains(a.suspect.group, t.Name)
		isListed := t.Kind != wire.SuiteNode && !isCountedStep
		if isListed && !isRival && t.Name != a.failing.Name && !slices.Contains(a.failing.Parents, t.Name) {
			lines = append(lines, fmt.Sprintf("%q runs first", t.Name))
		}
		for _, o := range filter(t.Operations, hasFault) {
			lines = append(lines, describeFault(o))
		}
		for _, stall := range t.Stalls {
			lines = append(lines, describeStallIn(t, stall, isRival))
		}
		for _, f := range t.Clock {
			lines = append(lines, DescribeClockFault(f))
		}
	}
	if a.schedule.Goroutines != 0 {
		lines = append(lines, "goroutines run in another order")
	} else if a.schedule.Seed != a.search.Suite.Seed {
		lines = append(lines, fmt.Sprintf("the seed %d gives other random values and another order of maps", a.schedule.Seed))
	}
	if lines == nil && !a.suspect.isUnprovoked {
		return []string{"no other test has run first"}
	}
	return lines
}

func describeFault(o *suite.Operation) string {
	what := fmt.Sprintf("the request of %s to %s %s", senderOf(o), o.Point.Verb, objectOf(o))
	if o.IsEvent() {
		what = fmt.Sprintf("the watch event that %s is %s", objectOf(o), strings.ToLower(o.Point.Detail))
	}
	if effect, ok := o.Fault.Effect.(fault.Effect); ok {
		return what + " " + effect.Text()
	}
	return fmt.Sprintf("%s is %v late", what, o.Fault.Delay)
}
