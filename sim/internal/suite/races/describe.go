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

// sidesOf describes operations, of which some may be nil or equal, in the order in which a run has executed them.
func sidesOf(run []*suite.Operation, racing ...*suite.Operation) (sides []Side) {
	timeOf := func(o *suite.Operation) time.Duration {
		if o.At == 0 || !o.ByTest() && !slices.Contains(run, o) {
			return math.MaxInt64
		}
		return o.At
	}
	racing = slices.Compact(filter(racing, func(o *suite.Operation) bool { return o != nil }))
	slices.SortStableFunc(racing, func(a, b *suite.Operation) int { return cmp.Compare(timeOf(a), timeOf(b)) })
	for _, o := range racing {
		sides = append(sides, sideOf(run, o))
	}
	return sides
}

var verbs = map[string]string{"patch": "patches", "watch": "watches", "deletecollection": "deletes every"}

func sideOf(run []*suite.Operation, o *suite.Operation) Side {
	switch {
	case o.IsEvent():
		text := "the cache learns that " + objectOf(o) + " is " + strings.ToLower(o.Point.Detail)
		if w := writerOf(run, o); w != nil {
			return Side{text + " by " + senderOf(w), w.Stack}
		}
		return Side{Text: text}
	case o.Point.Verb == suite.VerbRead && o.Object.Name == "":
		return Side{senderOf(o) + " lists " + objectOf(o) + " from the cache", o.Stack}
	case o.Point.Verb == suite.VerbRead:
		return Side{senderOf(o) + " reads " + objectOf(o) + " from the cache", o.Stack}
	}
	text := senderOf(o) + " " + cmp.Or(verbs[o.Point.Verb], o.Point.Verb+"s") + " " + objectOf(o)
	if o.Status >= http.StatusBadRequest {
		text += fmt.Sprintf(" (%d %s)", o.Status, http.StatusText(o.Status))
	}
	return Side{text, o.Stack}
}

// writerOf returns the write that a watch event tells of, or nil.
func writerOf(run []*suite.Operation, event *suite.Operation) *suite.Operation {
	return last(run, func(w *suite.Operation) bool {
		return w.At <= event.Raised && slices.ContainsFunc(w.Changes, func(c engine.Change) bool { return c.Ref == event.Object })
	})
}

// trigger describes the smallest schedule.
func (a *analysis) trigger() (lines []string) {
	for _, t := range a.result.Tests {
		isListed := slices.ContainsFunc(a.schedule.Entries, func(e Entry) bool { return e.Name == t.Name })
		if isListed && t.Name != a.failing.Name && !slices.Contains(a.failing.Parents, t.Name) {
			lines = append(lines, fmt.Sprintf("%q runs first", t.Name))
		}
		for _, o := range filter(t.Operations, hasFault) {
			lines = append(lines, describeFault(o))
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
