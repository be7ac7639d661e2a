package check

import (
	"fmt"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/story/syntax"
)

// Eventually holds if the expression is true at some moment from the cause on,
// and at the latest Within after it.
type Eventually struct {
	Expr   syntax.Expr
	Within time.Duration
	// Of is the cause; without one it is the start of the run. OfWhen is a cause given
	// as an expression instead: the first moment at which it is true.
	Of     syntax.Instant
	OfWhen syntax.Expr
	// Lasting demands that it is still true at the end of the run, and has been
	// so since before the deadline.
	Lasting bool
}

var _ = syntax.Add[Eventually](Words, syntax.Word{
	Name:  "eventually",
	About: "An expression is true at some moment, at the latest so long after its cause.",
	Example: `name: pod-runs
eventually: pod("default/web").status.phase == "Running"
within: 20s
of: pod-bound`,
})

// Fields are those of the language.
func (e *Eventually) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{
		r.Expr("eventually", "what must become true", &e.Expr),
		r.Span("within", "how long it may take from the cause on", &e.Within, 0).Needed(),
		r.Instant("of", "the cause; without it, the start of the run", &e.Of),
		r.Expr("ofWhen", "the cause is the first moment at which this is true", &e.OfWhen),
		r.Bool("lasting", "and it is still true at the end, without a break since before the deadline", &e.Lasting),
	}
}

// Rules are those between its fields: the run must reach the deadline.
func (e *Eventually) Rules(r *syntax.Reader) []syntax.Rule {
	inTime := func(f *syntax.Found) {
		at, _ := f.At("within")
		r.Later(func() {
			if e.Of.Pos != (syntax.Pos{}) && e.Of.Event == "" && r.Until > 0 && e.Within <= r.Until && e.Of.Offset <= r.Until && e.Within > r.Until-e.Of.Offset {
				r.Errorf(at, "within %s of %s is beyond the end of the run: until is %s",
					syntax.ShortDuration(e.Within), syntax.ShortDuration(e.Of.Offset), syntax.ShortDuration(r.Until))
			}
		})
	}
	return []syntax.Rule{syntax.AtMostOne("since when", "of", "ofWhen"), syntax.Also(inTime)}
}

// Traits are what others have to know of it.
func (e *Eventually) Traits() Traits {
	return Traits{Condition: e.Expr, From: e.Of, Cause: e.OfWhen, Lasts: e.Within}
}

func (e *Eventually) watch(c *compiled) state { return &eventually{compiled: c, demand: e} }

// eventually waits for its cause, then for the first moment at which the
// condition is true.
type eventually struct {
	*compiled
	demand *Eventually
	cause  instant
	truth  instant // the first moment from the cause on
}

func (c *eventually) update(m *Monitor, at time.Duration, step *engine.Step) {
	condition := &m.slots[c.expr]
	if c.truth.known && (!c.demand.Lasting || condition.now) {
		return
	}
	c.truth = instant{}
	if !c.cause.known {
		c.cause = c.causeBy(m, at)
		// Where the cause is older than the step, the state before the step was in
		// force at the cause. In the event's own step, what counts is the state that it
		// left.
		older := step != nil && c.when < 0 && (c.from.Event == "" || step.At != c.cause.at)
		if c.cause.known && older && condition.before && (!c.demand.Lasting || condition.now) {
			c.truth = c.cause
		}
	}
	if c.cause.known && !c.truth.known && condition.now {
		c.truth = instant{true, at}
	}
}

// causeBy is when the cause happened, if it has by now.
func (c *eventually) causeBy(m *Monitor, now time.Duration) instant {
	if c.when >= 0 {
		return instant{m.slots[c.when].now, now}
	}
	return m.begins(c.from, now)
}

func (c *eventually) finish(m *Monitor, t *engine.Trace) Result {
	if !c.cause.known && c.when < 0 {
		// The state of the end was in force all the time since the last update.
		if c.cause = c.causeBy(m, t.End); c.cause.known && m.slots[c.expr].now {
			c.truth = c.cause
		}
	}
	if !c.cause.known {
		return c.withoutCause(m, t.End)
	}
	deadline := m.deadline(c.cause.at + c.demand.Within)
	if c.truth.known && c.truth.at <= deadline {
		return c.holds(c.truth.at, fmt.Sprintf("true at %s, %s after %s", FormatTime(c.truth.at), FormatTime(c.truth.at-c.cause.at), c.causeText()))
	}
	if m.grace != nil && t.End < deadline {
		// In another order than the written one, the cause may come so late that the
		// run, which lasts until all was healed and its bound is over, says nothing.
		return c.untested(t.End, fmt.Sprintf("the run ended at %s, before %s", FormatTime(t.End), FormatTime(deadline)))
	}
	decided := min(deadline, t.End)
	head := c.tooLate(m, deadline)
	if c.demand.Lasting {
		head += "; and it must stay true"
	}
	if t.End < deadline {
		head += fmt.Sprintf("; the run ended at %s", FormatTime(t.End))
	}
	found := m.endLines(c.expr)
	if c.truth.known {
		found = []string{fmt.Sprintf("true at %s, %s too late", FormatTime(c.truth.at), FormatTime(c.truth.at-deadline))}
	}
	return c.fails(decided, slices.Concat([]string{head}, found, explain(t, decided, m.spec.limiters))...)
}

// tooLate says by when the condition had to be true, and why by then.
func (c *eventually) tooLate(m *Monitor, deadline time.Duration) string {
	if deadline > c.cause.at+c.demand.Within {
		return fmt.Sprintf("not true by %s: %s after all was healed at %s (its cause: %s at %s)", FormatTime(deadline),
			FormatTime(m.grace.Bound), FormatTime(m.grace.Healed), c.causeText(), FormatTime(c.cause.at))
	}
	return fmt.Sprintf("not true within %s of %s at %s, so by %s",
		FormatTime(c.demand.Within), c.causeText(), FormatTime(c.cause.at), FormatTime(deadline))
}

// withoutCause is the result of a check whose cause never came. In the order that is
// written down, such a check proves nothing and so it fails; in another order
// there may be nothing to demand.
func (c *eventually) withoutCause(m *Monitor, end time.Duration) Result {
	switch {
	case m.grace != nil:
		return c.untested(end, "its cause never came")
	case c.when < 0:
		return c.neverBegan(end)
	}
	return c.failsVacuous(end, "its cause was never true: "+oneLine(c.demand.OfWhen.Source), m.endLines(c.when)...)
}

// neverBegan fails a check because the instant that it counts from never came.
func (c *compiled) neverBegan(end time.Duration) Result {
	if c.from.Event != "" {
		return c.failsVacuous(end, fmt.Sprintf("the event %q never happened", c.from.Event))
	}
	return c.failsVacuous(end, fmt.Sprintf("the run ended at %s, before %s", FormatTime(end), FormatTime(c.from.Offset)))
}

func (c *eventually) causeText() string {
	switch {
	case c.when >= 0:
		return oneLine(c.demand.OfWhen.Source)
	case c.from.Event != "":
		return fmt.Sprintf("event %q", c.from.Event)
	case c.from.Offset > 0:
		return "the instant " + FormatTime(c.from.Offset)
	}
	return "the start"
}
