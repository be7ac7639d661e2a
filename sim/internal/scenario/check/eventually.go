package check

import (
	"fmt"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// Eventually passes if the expression is true at some time between its trigger and Within later.
type Eventually struct {
	Expr   syntax.Expr
	Within time.Duration
	// Of is the trigger; the default is the start of the run. If OfWhen is set instead, the trigger
	// is the first time that this expression is true.
	Of     syntax.Instant
	OfWhen syntax.Expr
	// Lasting also requires that the expression stays true from before the deadline until the end
	// of the run.
	Lasting bool
}

var _ = syntax.Add[Eventually](Words, syntax.Word{
	Name:  "eventually",
	About: "The expression must become true within a time limit after a trigger.",
	Example: `name: pod-runs
eventually: pod("default/web").status.phase == "Running"
within: 20s
of: pod-bound`,
})

// Fields implements syntax.Part.
func (e *Eventually) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{
		r.Expr("eventually", "the expression that must become true", &e.Expr),
		r.Span("within", "the time limit, measured from the trigger", &e.Within, 0).Needed(),
		r.Instant("of", "the trigger; defaults to the start of the run", &e.Of),
		r.Expr("ofWhen", "the trigger is the first time that this expression is true", &e.OfWhen),
		r.Bool("lasting", "the expression must also stay true from before the deadline until the end of the run", &e.Lasting),
	}
}

// Rules implements syntax.Ruled. The deadline must not be after the end of the run.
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
	return []syntax.Rule{syntax.AtMostOne("the trigger", "of", "ofWhen"), syntax.Also(inTime)}
}

// Traits implements Demand.
func (e *Eventually) Traits() Traits {
	return Traits{Condition: e.Expr, From: e.Of, Cause: e.OfWhen, Lasts: e.Within}
}

func (e *Eventually) watch(c *compiled) checkState { return &eventually{compiled: c, demand: e} }

// eventually tracks an Eventually check: it waits for the trigger, then for the condition.
type eventually struct {
	*compiled
	demand  *Eventually
	trigger instant
	truth   instant // when the condition was first true after the trigger
}

func (c *eventually) update(m *Monitor, at time.Duration, step *engine.Step) {
	condition := &m.slots[c.expr]
	if c.truth.known && (!c.demand.Lasting || condition.now) {
		return
	}
	c.truth = instant{}
	if !c.trigger.known {
		c.trigger = c.triggerTime(m, at)
		// If the trigger came before this step, the cluster state before the step also counts,
		// because it was current at the time of the trigger. If this step is the triggering
		// timeline event, only the state after it counts.
		older := step != nil && c.when < 0 && (c.from.Event == "" || step.At != c.trigger.at)
		if c.trigger.known && older && condition.before && (!c.demand.Lasting || condition.now) {
			c.truth = c.trigger
		}
	}
	if c.trigger.known && !c.truth.known && condition.now {
		c.truth = instant{true, at}
	}
}

// triggerTime returns when the trigger happened, if it has happened by now.
func (c *eventually) triggerTime(m *Monitor, now time.Duration) instant {
	if c.when >= 0 {
		return instant{m.slots[c.when].now, now}
	}
	return m.begins(c.from, now)
}

func (c *eventually) finish(m *Monitor, t *engine.Trace) Result {
	if !c.trigger.known && c.when < 0 {
		// Nothing changed since the last update, so the final state was current at the trigger.
		if c.trigger = c.triggerTime(m, t.End); c.trigger.known && m.slots[c.expr].now {
			c.truth = c.trigger
		}
	}
	if !c.trigger.known {
		return c.withoutTrigger(m, t.End)
	}
	deadline := m.deadline(c.trigger.at + c.demand.Within)
	if c.truth.known && c.truth.at <= deadline {
		return c.holds(c.truth.at, fmt.Sprintf("true at %s, %s after %s", FormatTime(c.truth.at), FormatTime(c.truth.at-c.trigger.at), c.triggerText()))
	}
	if m.grace != nil && t.End < deadline {
		// With injected faults, the trigger may come so late that the run ends before the deadline:
		// the run lasts only for a fixed time (Grace.Bound) after the last fault. The check is then
		// inconclusive.
		return c.untested(t.End, fmt.Sprintf("the run ended at %s, before %s", FormatTime(t.End), FormatTime(deadline)))
	}
	decided := min(deadline, t.End)
	head := c.missedDeadline(m, deadline)
	if c.demand.Lasting {
		head += "; it must also stay true"
	}
	if t.End < deadline {
		head += fmt.Sprintf("; the run ended at %s", FormatTime(t.End))
	}
	found := m.endLines(c.expr)
	if c.truth.known {
		found = []string{fmt.Sprintf("true at %s, %s too late", FormatTime(c.truth.at), FormatTime(c.truth.at-deadline))}
	}
	return c.failsWithKeys(m, t, decided, slices.Concat([]string{head}, found))
}

// missedDeadline describes the deadline and where it comes from.
func (c *eventually) missedDeadline(m *Monitor, deadline time.Duration) string {
	if deadline > c.trigger.at+c.demand.Within {
		return fmt.Sprintf("not true by %s, which is %s after the last fault or event ended at %s (trigger: %s at %s)", FormatTime(deadline),
			FormatTime(m.grace.Bound), FormatTime(m.grace.Healed), c.triggerText(), FormatTime(c.trigger.at))
	}
	return fmt.Sprintf("not true within %s of %s at %s (deadline %s)",
		FormatTime(c.demand.Within), c.triggerText(), FormatTime(c.trigger.at), FormatTime(deadline))
}

// withoutTrigger returns the result of a check whose trigger never happened. In a run of the
// scenario as written that is a failure, because the check proves nothing. With faults added by a
// search, the check passes.
func (c *eventually) withoutTrigger(m *Monitor, end time.Duration) Result {
	switch {
	case m.grace != nil:
		return c.untested(end, "the trigger never happened")
	case c.when < 0:
		return c.neverBegan(end)
	}
	return c.failsVacuous(end, "the trigger was never true: "+oneLine(c.demand.OfWhen.Source), m.endLines(c.when)...)
}

// neverBegan returns the failure of a check whose start time or starting event was never reached.
func (c *compiled) neverBegan(end time.Duration) Result {
	if c.from.Event != "" {
		return c.failsVacuous(end, fmt.Sprintf("the event %q never happened", c.from.Event))
	}
	return c.failsVacuous(end, fmt.Sprintf("the run ended at %s, before %s", FormatTime(end), FormatTime(c.from.Offset)))
}

func (c *eventually) triggerText() string {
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
