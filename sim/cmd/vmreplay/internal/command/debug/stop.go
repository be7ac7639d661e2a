package debug

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/util/nearest"
)

// A Stop is the moment of a run at which the debugger stops.
type Stop struct {
	// Place is the function that starts, or the call to which a request returns.
	Place string
	// At is the virtual time at which the simulation next hears from the controller. That is later than
	// the stop only for code that a timer starts, and that neither logs nor makes a request.
	At time.Duration
	// Why says, for people, how the moment relates to the failure or to the chosen step.
	Why string
	// Faults names the steps at which the scenario injects a fault.
	Faults []string

	visit int // its index among the run's visits
}

// findStep returns the index of the step with the given number or name. A name needs no occurrence
// number if it occurs once.
func findStep(steps []engine.Step, at string) (int, error) {
	if n, err := strconv.Atoi(at); err == nil {
		if n < 1 || n > len(steps) {
			return 0, fmt.Errorf("--at: expected a step from 1 to %d, found %d: vmreplay show --steps lists them", len(steps), n)
		}
		return n - 1, nil
	}
	var names []string
	var named []int
	for i := range steps {
		p := steps[i].Point
		if names = append(names, p.String()); p.String() == at {
			return i, nil
		}
		if p.Name() == at {
			named = append(named, i)
		}
	}
	switch len(named) {
	case 0:
		return 0, fmt.Errorf("--at: expected a step's number or decision point, found %q, which is not in this run%s: vmreplay show --steps --points lists them", at, suggestion(at, names))
	case 1:
		return named[0], nil
	}
	return 0, fmt.Errorf("--at: %q occurs %d times in this run: add the occurrence, as in %q", at, len(named), names[named[0]])
}

func suggestion(name string, names []string) string {
	if near := nearest.Word(name, names); near != "" {
		return fmt.Sprintf(" (did you mean %q?)", near)
	}
	return ""
}

// A chooser selects one visit of a run.
type chooser struct {
	run    *run.Result
	code   *codeMap
	visits []visit
}

func (c *chooser) stop(visit int, format string, args ...any) Stop {
	s := Stop{Place: c.visits[visit].Place, At: c.visits[visit].at, Why: fmt.Sprintf(format, args...), visit: visit}
	for _, step := range c.faults() {
		s.Faults = append(s.Faults, c.name(step))
	}
	return s
}

// name returns the number and the decision point of a step.
func (c *chooser) name(step int) string {
	return fmt.Sprintf("step %d (%s)", step+1, c.run.Trace.Steps[step].Point)
}

// faults returns the steps that the scenario's schedule names.
func (c *chooser) faults() (steps []int) {
	for i := range c.run.Trace.Steps {
		point := c.run.Trace.Steps[i].Point.String()
		if slices.ContainsFunc(c.run.ExactSchedule(), func(f scenario.Fault) bool { return f.Fault.Point == point }) {
			steps = append(steps, i)
		}
	}
	return steps
}

// afterStep returns the first moment after a step at which the controller's own code runs.
func (c *chooser) afterStep(step int) (Stop, error) {
	i := slices.IndexFunc(c.visits, func(v visit) bool { return v.after > step })
	switch {
	case i < 0:
		return Stop{}, fmt.Errorf("--at: the controller's code does not run after %s: name an earlier step", c.name(step))
	case i == c.response(step):
		return c.stop(i, "where %s returns", c.name(step)), nil
	}
	return c.stop(i, "in the first code of the controller that runs after %s", c.name(step)), nil
}

// response returns the visit in which a step's request returns, or -1.
func (c *chooser) response(step int) int {
	return slices.IndexFunc(c.visits, func(v visit) bool { return v.Returns && v.after == step+1 })
}

// errNoReconcile means that a run has no visit that could be the stop.
var errNoReconcile = errors.New("expected a reconcile before the failure, found none: name a step with --at; vmreplay show --steps lists them")

// wrongReconcile returns the start of the reconcile that went wrong. reference is the run of the same
// scenario without faults.
func (c *chooser) wrongReconcile(reference *run.Result) (Stop, error) {
	analyzer := cause.New(reference, nil)
	failed, t := analyzer.FirstFailed(c.run), c.run.Trace
	if failed == nil {
		return Stop{}, errors.New("expected the scenario's timeline to happen, found that it does not: vmreplay run says why; to stop in this run anyway, name a step with --at")
	}
	if denied := slices.IndexFunc(t.Steps, func(s engine.Step) bool { return s.Denial != nil }); failed.Name == check.NoForbidden && denied >= 0 {
		return c.making(denied, "which RBAC denies")
	}
	if cause.IsBuiltIn(failed.Name) {
		return c.lastBefore(failed)
	}
	d, differs := analyzer.Compare(c.run)
	broke := slices.IndexFunc(t.Steps, func(s engine.Step) bool { return s.Point == failed.After && c.isController(&s) && s.Exchange != nil })
	switch {
	case broke >= 0 && (!differs || d.Step >= broke):
		return c.making(broke, "which violates the check "+failed.Name)
	case differs && !d.Omitted:
		return c.making(d.Step, "a write that the run without faults does not make")
	case differs:
		return c.omitting(d, c.code.stack(d.Request))
	}
	return c.reacting(failed)
}

func (c *chooser) isController(s *engine.Step) bool {
	return slices.ContainsFunc(c.run.Scenario.Controllers, func(p scenario.Controller) bool { return p.Name == s.Point.Process })
}

// making returns the start of the reconcile that makes a step's request. If a request is part of no
// reconcile, it returns the moment after it.
func (c *chooser) making(step int, what string) (Stop, error) {
	raised := c.run.Trace.Steps[step].Raised
	earlier := func(v visit) bool { return v.after <= step && v.at <= raised }
	i := -1
	if r := c.response(step); r >= 0 { // several workers may be reconciling
		i = c.last(func(v visit) bool {
			return earlier(v) && v.PID == c.visits[r].PID && v.Goroutine == c.visits[r].Goroutine
		})
	}
	if i < 0 {
		i = c.last(earlier)
	}
	if i < 0 {
		return c.afterStep(step)
	}
	return c.stop(i, "at the start of the reconcile that makes %s, %s", c.name(step), what), nil
}

// omitting returns the start of the first reconcile that could make the omitted write, after the faults
// of requests and processes. stack is the write's call stack in the reference run.
func (c *chooser) omitting(d cause.Divergence, stack []string) (Stop, error) {
	step := d.Step
	for _, i := range c.faults() {
		if s := &c.run.Trace.Steps[i]; c.isController(s) && s.Point.Verb != engine.VerbDeliver {
			step = max(step, i)
		}
	}
	return c.around(step, stack, "the run without faults goes on to "+d.Write+", and this run does not")
}

// reacting returns the start of the reconcile that reacts to the scenario's last event, for a failure that
// no comparison explains. If the controller then writes the object that an oracle objects to, it is the
// reconcile that does.
func (c *chooser) reacting(failed *check.Result) (Stop, error) {
	steps, event := c.run.Trace.Steps, -1
	for i := range steps {
		if steps[i].Point.Process == engine.User && steps[i].At <= failed.At {
			event = i
		}
	}
	if event < 0 {
		return c.lastBefore(failed)
	}
	var wrong engine.Ref
	for _, v := range c.run.Violations {
		if v.Check == failed.Name && len(v.Differences) > 0 {
			wrong = v.Differences[0].Object
		}
	}
	var stack []string
	for i := range steps {
		if s := &steps[i]; c.isController(s) && slices.ContainsFunc(s.Changes, func(change engine.Change) bool { return change.Ref == wrong }) {
			if i > event {
				return c.making(i, "a write of the object that fails the check "+failed.Name)
			}
			stack = c.code.stack(s)
		}
	}
	if i := slices.IndexFunc(steps[event:], func(s engine.Step) bool { return c.isController(&s) && cause.IsDelivery(&s) }); i >= 0 {
		event += i
	}
	return c.around(event, stack, "the check "+failed.Name+" fails after the scenario's last event")
}

// around returns the start of the first reconcile after a step, or else of the last one before it. It
// considers only the reconcile function on the stack, if there is one.
func (c *chooser) around(step int, stack []string, why string) (Stop, error) {
	onStack := func(v visit) bool { return !v.Returns && slices.Contains(stack, v.Place) }
	fits := func(v visit) bool { return !v.Returns }
	if slices.ContainsFunc(c.visits, onStack) {
		fits = onStack
	}
	if i := slices.IndexFunc(c.visits, func(v visit) bool { return fits(v) && v.after > step }); i >= 0 {
		return c.stop(i, "at the start of the first reconcile after %s: %s", c.name(step), why), nil
	}
	if i := c.last(fits); i >= 0 {
		return c.stop(i, "at the start of the last reconcile, because none follows %s: %s", c.name(step), why), nil
	}
	return Stop{}, errNoReconcile
}

// lastBefore returns the start of the last reconcile before a check fails.
func (c *chooser) lastBefore(failed *check.Result) (Stop, error) {
	steps := len(c.run.Trace.Steps)
	if recovered := c.run.Trace.Recovered; failed.Name == check.NoPanic && len(recovered) > 0 {
		steps = recovered[0].After
	}
	i := c.last(func(v visit) bool { return v.at <= failed.At && v.after <= steps })
	if i < 0 {
		return Stop{}, errNoReconcile
	}
	return c.stop(i, "at the start of the last reconcile before the check %s fails", failed.Name), nil
}

// last returns the last entry of a function that matches, or -1.
func (c *chooser) last(matches func(visit) bool) int {
	for i, v := range slices.Backward(c.visits) {
		if !v.Returns && matches(v) {
			return i
		}
	}
	return -1
}
