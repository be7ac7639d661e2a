package check

import (
	"fmt"
	"net/http"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/story/syntax"
)

// Refused allows at most so many refusals of one write in a row.
type Refused struct{ AtMost int }

var _ = syntax.Add[Refused](Words, syntax.Word{
	Name: "maxRejections",
	About: "Nobody writes again and again what the server refuses: of one process, the same write of an object fails at most so often in a row. " +
		"To be told to come later (429) is no refusal.",
	Example: `name: learns-from-refusals
maxRejections: 10`,
})

// Fields are those of the language.
func (f *Refused) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{r.Int("maxRejections", "how many refusals in a row there may be", &f.AtMost, 1).Formerly("refused")}
}

// Traits are what others have to know of it.
func (f *Refused) Traits() Traits { return Traits{} }

func (f *Refused) watch(c *compiled) state { return atEnd{c, f.judge} }

func (f *Refused) judge(c *compiled, _ *Monitor, t *engine.Trace) Result {
	inARow := map[string]int{}
	for i := range t.Steps {
		s := &t.Steps[i]
		if s.Point.Process == engine.User || !engine.IsWrite(s.Point.Verb) {
			continue
		}
		name := s.Point.Name()
		switch {
		case s.Class() != engine.ClassClientError:
			delete(inARow, name)
		case s.Status() != http.StatusTooManyRequests:
			inARow[name]++
		}
		if inARow[name] > f.AtMost {
			return c.failsAfter(s.At, s, fmt.Sprintf("%s is refused %d times in a row, at %s with %s: expected at most %d",
				name, inARow[name], FormatTime(s.At), s.Outcome, f.AtMost))
		}
	}
	return c.holds(t.End, fmt.Sprintf("no write was refused more than %d times in a row", f.AtMost))
}
