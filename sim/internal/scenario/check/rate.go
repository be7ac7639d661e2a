package check

import (
	"fmt"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// Rate allows at most AtMost matching requests in any window of length Per. An empty field matches
// any request.
type Rate struct {
	Process string
	Verb    string // an API verb, or "write" for create, update, patch and delete
	Kind    string
	Object  string
	AtMost  int
	Per     time.Duration
}

var _ = syntax.Add[Rate](Words, syntax.Word{
	Name: "rate",
	About: "Limits the number of matching requests in any time window. The check fails if no request matches, because it would then test " +
		"nothing.",
	Example: `name: few-reads
rate:
  process: web-controller
  verb: get
  kind: Pod
  atMost: 10
  per: 1s`,
})

// Fields implements syntax.Part.
func (r *Rate) Fields(in *syntax.Reader) syntax.Fields {
	return syntax.Fields{in.Mapping("rate", "the requests to count and their limit", syntax.Mapping{What: "rate", Fields: syntax.Fields{
		in.Process("process", "only requests of this process; defaults to all processes", &r.Process),
		in.OneOf("verb", "only requests with this verb; write means create, update, patch and delete", &r.Verb,
			"get", "list", "watch", "create", "update", "patch", "delete", "deletecollection", "write"),
		in.Kind("kind", "only requests for this kind", &r.Kind),
		in.APIVersion(),
		in.Key("object", "only requests for this object", &r.Object, &r.Kind),
		in.Int("atMost", "the maximum number of requests", &r.AtMost, 0).Needed(),
		in.Duration("per", "the length of the window", &r.Per, 1).Needed(),
	}})}
}

// Traits implements Demand.
func (r *Rate) Traits() Traits { return Traits{Exact: true} }

func (r *Rate) watch(c *compiled) checkState { return atEnd{c, r.evaluate} }

func (r *Rate) evaluate(c *compiled, m *Monitor, t *engine.Trace) Result {
	var matched []int
	per := max(r.Per, 1) // at least 1 ns, so that a window contains the request that it ends at
	from := 0
	for i := range t.Steps {
		if !r.matches(&t.Steps[i].Point) {
			continue
		}
		matched = append(matched, i)
		at := t.Steps[i].At
		for at-t.Steps[matched[from]].At >= per {
			from++
		}
		if len(matched)-from > r.AtMost {
			return r.exceeded(c, t, matched[from:])
		}
	}
	if len(matched) == 0 && r.AtMost > 0 {
		return c.failsVacuous(t.End, "no request matched; if none is expected, write atMost: 0")
	}
	most := densest(t.Steps, matched, per)
	result := c.holds(t.End, fmt.Sprintf("%d requests, at most %d within %s", len(matched), len(most), FormatTime(r.Per)))
	if len(matched) == 0 {
		return m.needsProcess(result, t, r.Process, 0)
	}
	return result
}

func (r *Rate) exceeded(c *compiled, t *engine.Trace, inside []int) Result {
	first, last := &t.Steps[inside[0]], &t.Steps[inside[len(inside)-1]]
	key, n := mostFrequent(t.Steps, inside)
	return c.fails(last.At,
		fmt.Sprintf("%d requests within %s, from %s to %s; at most %d are allowed",
			len(inside), FormatTime(r.Per), FormatTime(first.At), FormatTime(last.At), r.AtMost),
		fmt.Sprintf("  %d of them: %s", n, key),
		fmt.Sprintf("  first over the limit: %s at %s", last.Point, FormatTime(last.At)))
}

func (r *Rate) matches(p *engine.Point) bool {
	return matchesVerb(r.Verb, p.Verb) &&
		(r.Process == p.Process || r.Process == "" && p.Process != engine.User) &&
		(r.Kind == "" || r.Kind == p.Kind) &&
		(r.Object == "" || r.Object == p.Object)
}

func matchesVerb(want, verb string) bool {
	switch want {
	case "":
		return isRequest(verb)
	case "write":
		return engine.IsWrite(verb)
	}
	return want == verb
}
