package check

import (
	"errors"
	"fmt"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/expr"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// A Monitor evaluates the checks of a Spec during one run. Only the engine's goroutine may use it.
// Call Start first, then Happened and Observe during the run, then Finish once.
type Monitor struct {
	spec   *Spec
	world  expr.World // the current objects of the cluster
	states []checkState
	slots  []slot             // the current value of each expression, indexed like Spec.programs
	events map[string]instant // the timeline events that have happened
	caused bool               // a timeline event happened since the last call of Observe
	turn   int
	grace  *Grace
	jitter time.Duration

	controllers []string // the processes under test
}

// Grace relaxes the checks for a run with faults. Every deadline is extended to at least Bound
// after Healed, the time when the last fault or timeline event was over. Checks of exact times and
// counts (backoff, rate, quiet) and checks with skipInSearch are skipped.
type Grace struct {
	Healed, Bound time.Duration
}

// Forgive makes Finish relax the checks for a run with faults: it extends deadlines as g specifies.
func (m *Monitor) Forgive(g Grace) { m.grace = &g }

// Jitter sets the inaccuracy of the run's clock. Delays that are exact to the microsecond in
// virtual time may then deviate by up to d.
func (m *Monitor) Jitter(d time.Duration) { m.jitter = d }

// deadline returns due, extended to Grace.Bound after the last fault if the checks are relaxed.
func (m *Monitor) deadline(due time.Duration) time.Duration {
	if m.grace == nil {
		return due
	}
	return max(due, m.grace.Healed+m.grace.Bound)
}

// A slot holds the current value of one expression.
type slot struct {
	tracker *expr.ProgramTracker // nil if no check of the variant uses the expression
	before  bool                 // the value before the current step
	now     bool
	err     error
	turn    int // Monitor.turn at the last evaluation; prevents evaluating twice for one step
}

// applied reports whether the expression could be evaluated. An unset field is a normal state. A
// missing object or an error in the expression is not, and could make a check pass without testing
// anything.
func (s *slot) applied() bool {
	absent, ok := errors.AsType[*expr.Absent](s.err)
	return s.err == nil || ok && !absent.Object
}

// An instant is the time at which something happened, if known is set.
type instant struct {
	known bool
	at    time.Duration
}

// Monitor returns a monitor for a run of the given variant. It omits checks that are restricted to
// other variants.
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
				m.slots[program].tracker = s.programs[program].Track(w)
			}
		}
	}
	return m
}

// Start evaluates every condition against the initial state of the cluster.
func (m *Monitor) Start() {
	m.turn++
	for i := range m.slots {
		m.evaluate(i)
	}
	m.update(0, nil)
}

// Happened records that a timeline event happened. Only its first occurrence counts.
func (m *Monitor) Happened(event string, at time.Duration) {
	if !m.events[event].known {
		m.events[event], m.caused = instant{true, at}, true
	}
}

// begins converts a scenario's time offset or event name to a virtual time, if that has been
// reached by now.
func (m *Monitor) begins(i syntax.Instant, now time.Duration) instant {
	if i.Event != "" {
		return m.events[i.Event]
	}
	return instant{i.Offset <= now, i.Offset}
}

// Observe updates the checks after a step. It is cheap and does not allocate if the step changed
// nothing that a condition reads, which is the common case.
func (m *Monitor) Observe(step *engine.Step) {
	if len(step.Changes) == 0 && !m.caused {
		return
	}
	m.turn++
	touched := m.caused
	m.caused = false
	for i := range m.slots {
		m.slots[i].before = m.slots[i].now
		if tracker := m.slots[i].tracker; tracker != nil {
			tracker.Observe(step.Changes)
		}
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

// evaluate evaluates an expression at most once for each step. It reports whether it did.
func (m *Monitor) evaluate(program int) bool {
	s := &m.slots[program]
	if s.tracker == nil || s.turn == m.turn {
		return false
	}
	s.turn = m.turn
	s.now, s.err = s.tracker.Eval()
	return true
}

func (m *Monitor) update(at time.Duration, step *engine.Step) {
	for _, s := range m.states {
		s.update(m, at, step)
	}
}

// Finish returns the results, in the order of the checks in the file.
func (m *Monitor) Finish(t *engine.Trace) []Result {
	results := make([]Result, 0, len(m.states))
	for _, s := range m.states {
		if m.grace == nil || s.check().Searchable() {
			results = append(results, s.finish(m, t))
		}
	}
	return results
}

// valueLines formats the values that an expression currently reads, one per line.
func (m *Monitor) valueLines(program int) []string {
	var lines []string
	for _, v := range m.spec.programs[program].Values(m.world) {
		lines = append(lines, "  "+v.String())
	}
	for _, line := range m.spec.programs[program].Differences(m.world) {
		lines = append(lines, "  "+line)
	}
	return lines
}

// endLines formats the values that an expression reads at the end of the run, and the expression's error, if any.
// An error that only reports a missing object or field is left out if there are values, because they show the same.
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

// failsAfter returns a failure that records the step that may have caused it.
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

// untested returns a passing result for a check that the run did not exercise.
func (c *compiled) untested(at time.Duration, message string) Result {
	r := c.holds(at, message)
	r.Vacuous = true
	return r
}

// when describes a virtual time and the step at that time, for a message.
func when(at time.Duration, step *engine.Step) string {
	if step == nil {
		return "at the start"
	}
	return fmt.Sprintf("at %s, after %s", FormatTime(at), step.Point)
}
