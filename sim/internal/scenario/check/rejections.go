package check

import (
	"fmt"
	"net/http"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// Refused limits how many times in a row the API server may reject the same write. Its keyword is
// maxRejections.
type Refused struct{ AtMost int }

var _ = syntax.Add[Refused](Words, syntax.Word{
	Name: "maxRejections",
	About: "Limits how many times in a row the API server may reject the same write by the same process with a 4xx status. Throttling " +
		"(429) does not count.",
	Example: `name: few-rejections
maxRejections: 10`,
})

// Fields implements syntax.Part.
func (f *Refused) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{r.Int("maxRejections", "the maximum number of consecutive rejections", &f.AtMost, 1)}
}

// Traits implements Demand.
func (f *Refused) Traits() Traits { return Traits{} }

func (f *Refused) watch(c *compiled) checkState { return atEnd{c, f.evaluate} }

func (f *Refused) evaluate(c *compiled, _ *Monitor, t *engine.Trace) Result {
	inARow := map[string]int{}
	hasWritten := false
	for i := range t.Steps {
		s := &t.Steps[i]
		if s.Point.Process == engine.User || !engine.IsWrite(s.Point.Verb) {
			continue
		}
		hasWritten = true
		name := s.Point.Name()
		switch {
		case s.Class() != engine.ClassClientError:
			delete(inARow, name)
		case s.Status() != http.StatusTooManyRequests:
			inARow[name]++
		}
		if inARow[name] > f.AtMost {
			return c.failsAfter(s.At, s, fmt.Sprintf("%s was rejected %d times in a row, last at %s with %s: expected at most %d",
				name, inARow[name], FormatTime(s.At), s.Outcome, f.AtMost))
		}
	}
	return c.holds(t.End, fmt.Sprintf("no write was rejected more than %d times in a row", f.AtMost)).Needs("a write request of a process", hasWritten)
}
