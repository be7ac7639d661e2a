package check

import (
	"fmt"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// Quiet requires that there are no writes after an instant, by Process or, if that is empty, by any
// process.
type Quiet struct {
	Process string
	From    syntax.Instant
}

var _ = syntax.Add[Quiet](Words, syntax.Word{
	Name:  "quiet",
	About: "There must be no writes after the given instant.",
	Example: `name: no-late-writes
quiet:
  process: web-controller
  from: 40s`,
})

// Fields implements syntax.Part.
func (q *Quiet) Fields(r *syntax.Reader) syntax.Fields {
	somethingIsLeft := func(*syntax.Found) {
		r.Later(func() {
			if q.From.Event == "" && q.From.Pos != (syntax.Pos{}) && r.Until > 0 && q.From.Offset == r.Until {
				r.Errorf(q.From.Pos, "quiet: from is %s, which is the end of the run: expected an earlier instant", syntax.ShortDuration(q.From.Offset))
			}
		})
	}
	return syntax.Fields{r.Mapping("quiet", "the process and the instant", syntax.Mapping{What: "quiet", Fields: syntax.Fields{
		r.Process("process", "the process that must not write; defaults to all processes", &q.Process),
		r.Instant("from", "the instant after which writes fail the check", &q.From).Needed(),
	}, Rules: []syntax.Rule{syntax.Also(somethingIsLeft)}})}
}

// Traits implements Demand.
func (q *Quiet) Traits() Traits { return Traits{From: q.From, Exact: true} }

func (q *Quiet) watch(c *compiled) checkState { return atEnd{c, q.evaluate} }

func (q *Quiet) evaluate(c *compiled, m *Monitor, t *engine.Trace) Result {
	from := m.begins(c.from, t.End)
	if !from.known {
		return c.neverBegan(t.End)
	}
	var writes []int
	for i := range t.Steps {
		if s := &t.Steps[i]; s.At > from.at && q.isBrokenBy(s) {
			writes = append(writes, i)
		}
	}
	if len(writes) == 0 {
		return m.needsProcess(c.holds(t.End, fmt.Sprintf("no write after %s", FormatTime(from.at))), t, q.Process, from.at)
	}
	first, last := &t.Steps[writes[0]], &t.Steps[writes[len(writes)-1]]
	key, n := mostFrequent(t.Steps, writes)
	return c.fails(first.At,
		fmt.Sprintf("%s at %s writes after %s", first.Point, FormatTime(first.At), FormatTime(from.at)),
		fmt.Sprintf("  %d writes until %s, %d of them: %s", len(writes), FormatTime(last.At), n, key))
}

// isBrokenBy reports whether a step violates the check: any write request, even a no-op, and any
// other step that changed an object. Timeline events do not count.
func (q *Quiet) isBrokenBy(s *engine.Step) bool {
	process := s.Point.Process
	if process == engine.User || s.Point.Verb == engine.VerbDo || q.Process != "" && q.Process != process {
		return false
	}
	return engine.IsWrite(s.Point.Verb) || len(s.Changes) > 0
}
