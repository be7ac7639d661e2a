package check

import (
	"errors"
	"fmt"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/story/expr"
	"github.com/vmreplay/vmreplay/sim/story/syntax"
)

// A Monitor watches one run by the checks of a Spec. It belongs to the
// goroutine of the run's engine. The order of calls is Start, then Happened and
// Observe as the run goes, then Finish once.
type Monitor struct {
	spec   *Spec
	world  expr.World // the present objects of the cluster
	states []state
	slots  []slot             // by program
	events map[string]instant // of the timeline, that happened
	caused bool               // one did since the last Observe
	turn   int
	grace  *Grace
	jitter time.Duration
}

// Grace is how a run with faults is judged: what must happen eventually has time
// until a bound after everything was healed, however early it would be due. Checks
// of exact times and numbers (backoff, rate, quiet) are about the schedule that
// is written down, and so are those that say so; they are left out.
type Grace struct {
	Healed, Bound time.Duration
}

// Forgive lets Finish judge with grace.
func (m *Monitor) Forgive(g Grace) { m.grace = &g }

// Jitter tells by how much the clock of the run may be off: delays that virtual
// time keeps to the microsecond need not be more exact than that.
func (m *Monitor) Jitter(d time.Duration) { m.jitter = d }

// deadline is when something that is due at an instant must have happened.
func (m *Monitor) deadline(due time.Duration) time.Duration {
	if m.grace == nil {
		return due
	}
	return max(due, m.grace.Healed+m.grace.Bound)
}

// A slot is the present value of one program.
type slot struct {
	used   bool
	before bool // before the step
	now    bool
	err    error
	turn   int // of the last evaluation
}

// applied tells whether the program could be evaluated: its objects are there.
// A field that is not set is an ordinary state; an object that never exists, or
// a mistake in the expression, would make a check hold that checks nothing.
func (s *slot) applied() bool {
	absent, ok := errors.AsType[*expr.Absent](s.err)
	return s.err == nil || ok && !absent.Object
}

// An instant is when an event happened, if it did.
type instant struct {
	known bool
	at    time.Duration
}

// Monitor starts to watch a run of one variant. Checks that are restricted to
// other variants are left out.
func (s *Spec) Monitor(variant string, w expr.World) *Monitor {
	m := &Monitor{spec: s, world: w, slots: make([]slot, len(s.programs)), events: map[string]instant{}}
	for i := range s.checks {
		c := &s.checks[i]
		if !c.MadeFor(variant) {
			continue
		}
		m.states = append(m.states, c.Demand.watch(c))
		for _, program := range []int{c.expr, c.when} {
			if program >= 0 {
				m.slots[program].used = true
			}
		}
	}
	return m
}

// Start evaluates every condition over the world that the run starts with.
func (m *Monitor) Start() {
	m.turn++
	for i := range m.slots {
		m.evaluate(i)
	}
	m.update(0, nil)
}

// Happened says that an event of the timeline happened. Only the first time
// counts.
func (m *Monitor) Happened(event string, at time.Duration) {
	if !m.events[event].known {
		m.events[event], m.caused = instant{true, at}, true
	}
}

// begins is when an instant of a scenario came, if it did by now.
func (m *Monitor) begins(i syntax.Instant, now time.Duration) instant {
	if i.Event != "" {
		return m.events[i.Event]
	}
	return instant{i.Offset <= now, i.Offset}
}

// Observe takes in one step, after it was taken. Most steps change nothing that
// a condition reads: for them it costs next to nothing and allocates nothing.
func (m *Monitor) Observe(step *engine.Step) {
	if len(step.Changes) == 0 && !m.caused {
		return
	}
	m.turn++
	touched := m.caused
	m.caused = false
	for i := range m.slots {
		m.slots[i].before = m.slots[i].now
	}
	for i := range step.Changes {
		changed := step.Changes[i].Ref
		for _, program := range m.spec.byKind[changed.Kind] {
			if m.spec.programs[program].Reads(changed.Kind, changed.Key()) {
				touched = m.evaluate(program) || touched
			}
		}
	}
	if touched {
		m.update(step.At, step)
	}
}

// evaluate evaluates a program once a turn; it returns false if there is no need.
func (m *Monitor) evaluate(program int) bool {
	s := &m.slots[program]
	if !s.used || s.turn == m.turn {
		return false
	}
	s.turn = m.turn
	s.now, s.err = m.spec.programs[program].Eval(m.world)
	return true
}

func (m *Monitor) update(at time.Duration, step *engine.Step) {
	for _, s := range m.states {
		s.update(m, at, step)
	}
}

// Finish gives the verdicts, in the order of the file.
func (m *Monitor) Finish(t *engine.Trace) []Result {
	results := make([]Result, 0, len(m.states))
	for _, s := range m.states {
		if m.grace == nil || s.check().Searchable() {
			results = append(results, s.finish(m, t))
		}
	}
	return results
}

// valueLines are the lines of a message that say what a program reads at the
// moment.
func (m *Monitor) valueLines(program int) []string {
	var lines []string
	for _, v := range m.spec.programs[program].Values(m.world) {
		lines = append(lines, "  "+v.String())
	}
	return lines
}

// endLines are valueLines for the end of the run, with the error if the program
// could not even be evaluated. What is absent the values show already.
func (m *Monitor) endLines(program int) []string {
	lines := m.valueLines(program)
	if err := m.slots[program].err; err != nil && (len(lines) == 0 || !isAbsent(err)) {
		lines = append(lines, "  "+err.Error())
	}
	if len(lines) > 0 {
		lines = append([]string{"at the end of the run:"}, lines...)
	}
	return lines
}

func isAbsent(err error) bool {
	_, ok := errors.AsType[*expr.Absent](err)
	return ok
}

func (c *compiled) holds(at time.Duration, message string) Result {
	return Result{Name: c.Name, OK: true, Message: message, At: at, Pos: c.Pos}
}

func (c *compiled) fails(at time.Duration, lines ...string) Result {
	return Result{Name: c.Name, Message: joinLines(lines...), At: at, Pos: c.Pos}
}

// failsAfter fails a check at a write: the step may be whose fault it is.
func (c *compiled) failsAfter(at time.Duration, step *engine.Step, lines ...string) Result {
	r := c.fails(at, lines...)
	if step != nil {
		r.After = step.Point
	}
	return r
}

// failsVacuous returns a failure for a check that the run did not exercise.
func (c *compiled) failsVacuous(at time.Duration, reason string, details ...string) Result {
	r := c.fails(at, append([]string{"vacuous: " + reason}, details...)...)
	r.Vacuous = true
	return r
}

// untested is the result of a check that was never put to the test.
func (c *compiled) untested(at time.Duration, message string) Result {
	r := c.holds(at, message)
	r.Vacuous = true
	return r
}

// when says at which moment of the run something was found.
func when(at time.Duration, step *engine.Step) string {
	if step == nil {
		return "at the start"
	}
	return fmt.Sprintf("at %s, after %s", FormatTime(at), step.Point)
}
