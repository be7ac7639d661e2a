package check

import (
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/story/syntax"
)

// FlappingEnds demands that no object goes back and forth between the same states for
// ever, and so comes no nearer to where it should be.
type FlappingEnds struct{ Within time.Duration }

// flaps is how often an object may come back to a state that it had before.
const flaps = 2

var _ = syntax.Add[FlappingEnds](Words, syntax.Word{
	Name: "noFlapping",
	About: "Some time after the last event of the timeline, no object goes back and forth: a condition that is removed and set again, two writers that disagree, " +
		"an object that is deleted and made again. From then on none comes back to an earlier state more than two times; timestamps and versions do not count. " +
		"Who tries something again after ever longer times may write it down each time.",
	Example: `name: flapping-ends
noFlapping: 1m`,
})

// Fields are those of the language.
func (f *FlappingEnds) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{r.Span("noFlapping", "how long after the last event it may take", &f.Within, 1).Formerly("flappingEnds")}
}

// Traits are what others have to know of it.
func (f *FlappingEnds) Traits() Traits { return Traits{Lasts: f.Within} }

func (f *FlappingEnds) watch(c *compiled) state { return c.afterwards(f.Within, f.judge) }

func (f *FlappingEnds) judge(a *aftermath) Result {
	type past struct {
		states map[string]bool
		now    string
		back   int // how often it came back to one of them
	}
	objects := map[engine.Ref]*past{}
	for i := range a.steps {
		s := &a.steps[i]
		for _, c := range s.Changes {
			if !counts(c) {
				continue
			}
			o := objects[c.Ref]
			if o == nil {
				before := essence(c.Before)
				o = &past{states: map[string]bool{before: true}, now: before}
				objects[c.Ref] = o
			}
			now := essence(c.After)
			if now != o.now && o.states[now] {
				o.back++
			}
			o.states[now], o.now = true, now
			if o.back > flaps && !a.fades(c.Ref) {
				return a.failsAfter(s.At, s, fmt.Sprintf("%s goes back and forth between the same %d states, here by %s at %s: expected an end by %s",
					c.Ref, len(o.states), s.Point, FormatTime(s.At), FormatTime(a.from)))
			}
		}
	}
	return a.holds(a.end, "nothing went back and forth after "+FormatTime(a.from))
}

// fades says that an object rests for ever longer times in between: of three in a row, each is half
// as long again as the one before.
func (a *aftermath) fades(of engine.Ref) bool {
	const long = 10 * time.Second // what is shorter belongs to one attempt
	var rests []time.Duration
	last := time.Duration(0)
	for i := range a.all {
		if slices.ContainsFunc(a.all[i].Changes, func(c engine.Change) bool { return c.Ref == of }) {
			if rest := a.all[i].At - last; rest >= long {
				rests = append(rests, rest)
			}
			last = a.all[i].At
		}
	}
	if len(rests) < 3 {
		return false
	}
	rests = rests[len(rests)-3:]
	return 2*rests[1] >= 3*rests[0] && 2*rests[2] >= 3*rests[1]
}

var moment = regexp.MustCompile(`\d\d\d\d-\d\d-\d\dT\d\d:\d\d:\d\d[^"]*`)

// essence is an object as a text, without what every write changes. It is empty for one
// that is not there.
func essence(r engine.Revision) string {
	if r == nil {
		return ""
	}
	content := maps.Clone(r.Content())
	if meta, ok := content["metadata"].(map[string]any); ok {
		meta = maps.Clone(meta)
		for _, field := range []string{"resourceVersion", "managedFields", "generation", "uid"} {
			delete(meta, field)
		}
		content["metadata"] = meta
	}
	text, err := json.Marshal(content)
	if err != nil {
		panic("an object became no JSON: " + err.Error())
	}
	return moment.ReplaceAllString(string(text), "")
}
