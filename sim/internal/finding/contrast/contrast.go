package contrast

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/expr"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// Partings returns, for each run of one scenario, where it parts from the most similar run that passes. The result is nil
// for a run that fails no check with a condition, or that no write tells from that run. conditionOf returns the expression
// of a check, or nil.
func Partings(runs []*run.Result, conditionOf func(check string) *expr.Program) []*report.Parting {
	partings := make([]*report.Parting, len(runs))
	passing := map[*run.Result]*history{}
	for i, r := range runs {
		failed := firstFailed(r, conditionOf)
		if failed == nil {
			continue
		}
		reference := mostSimilar(r, runs, failed.Name)
		if reference == nil {
			continue
		}
		if passing[reference] == nil {
			passing[reference] = newHistory(reference)
		}
		c := comparison{failing: newHistory(r), passing: passing[reference], condition: conditionOf(failed.Name), until: failed.At}
		if partings[i] = c.parting(); partings[i] != nil {
			partings[i].Check = failed.Name
			partings[i].Variant = reference.Variant
		}
	}
	return partings
}

// firstFailed returns the check with a condition that is violated first, or nil.
func firstFailed(r *run.Result, conditionOf func(string) *expr.Program) (first *check.Result) {
	if r.Status != run.Judged {
		return nil
	}
	for i, c := range r.Checks {
		isEarlier := first == nil || c.At < first.At
		if !c.OK && !c.Vacuous && isEarlier && conditionOf(c.Name) != nil {
			first = &r.Checks[i]
		}
	}
	return first
}

// mostSimilar returns the passing run that has the named check and begins with most of a failing run's steps, or nil.
// Its code is likely to differ in little besides the fix.
func mostSimilar(failing *run.Result, runs []*run.Result, name string) (best *run.Result) {
	most := -1
	for _, r := range runs {
		hasCheck := slices.ContainsFunc(r.Checks, func(c check.Result) bool { return c.Name == name })
		if r.Status != run.Judged || r.Red() || !hasCheck || !hasSameFaults(failing, r) {
			continue
		}
		if n := sharedSteps(failing.Trace.Steps, r.Trace.Steps); n > most {
			best = r
			most = n
		}
	}
	return best
}

// hasSameFaults reports whether the scenario gives the variants of two runs the same faults. Otherwise a fault may part the runs, and not their code.
func hasSameFaults(a, b *run.Result) bool {
	return !slices.ContainsFunc(a.Scenario.Schedule, func(f scenario.Fault) bool {
		return slices.Contains(f.Variants, a.Variant) != slices.Contains(f.Variants, b.Variant)
	})
}

func sharedSteps(a, b []engine.Step) (n int) {
	for n < min(len(a), len(b)) && a[n].Point == b[n].Point && a[n].At == b[n].At {
		n++
	}
	return n
}

// A comparison holds two runs up to the time at which one fails a check.
type comparison struct {
	failing, passing *history
	condition        *expr.Program
	until            time.Duration
}

func (c *comparison) parting() *report.Parting {
	omitted, surplus := c.onlyIn(c.passing, c.failing), c.onlyIn(c.failing, c.passing)
	if p := c.earlier(omitted.related, surplus.related); p != nil {
		return p
	}
	return c.earlier(omitted.onAny, surplus.onAny) // the object acts through a fake, as a port does on a pod's network
}

// earlier describes the earlier of two effects, either of which may be nil.
func (c *comparison) earlier(omitted, surplus *effect) *report.Parting {
	switch {
	case omitted == nil && surplus == nil:
		return nil
	case surplus == nil:
		return c.omission(*omitted)
	case omitted == nil || c.failing.stepOf(*surplus).At < c.passing.stepOf(*omitted).At:
		return c.surplus(*surplus)
	}
	return c.omission(*omitted)
}

// firstEffects are the first effect on any object, and the first on one that is related to the check. Either may be nil.
type firstEffects struct{ onAny, related *effect }

// onlyIn returns the first effects of one run that the other run has not had when the check fails.
func (c *comparison) onlyIn(one, other *history) (first firstEffects) {
	relevant := newRelevance(one.Trace, c.condition)
	for _, e := range one.effects {
		if one.stepOf(e).At > c.until {
			break
		}
		same := other.counterpart(e)
		isShared := same != nil && other.stepOf(*same).At <= c.until
		if isShared || relevant.isOnlyReport(e) {
			continue
		}
		first.onAny = cmp.Or(first.onAny, &e)
		if relevant.isRelated(e) {
			first.related = &e
			break
		}
	}
	return first
}

// surplus describes an effect that only the failing run has.
func (c *comparison) surplus(e effect) *report.Parting {
	write := c.failing.stepOf(e)
	process := write.Point.Process
	did := fmt.Sprintf("%s %s at %s", verbs[e.operation].past, c.failing.complement(e), check.FormatTime(write.At))
	p := &report.Parting{Text: process + " " + did, Passing: "does not"}
	p.Mark = report.PartingMark{Label: verbs[e.operation].past + " " + e.gist(), Process: process, Kind: e.object.Kind, Step: e.step, Event: noStep}
	if later := c.passing.counterpart(e); later != nil {
		p.Passing = "does so only at " + check.FormatTime(c.passing.stepOf(*later).At)
	}
	q := queuesOf(c.failing.Trace, process, c.until)
	if r := q.sender(e.step); r != nil {
		if event, isRetry := q.origin(r); event != noStep && !isRetry {
			p.Text = fmt.Sprintf("%s woke %s, which %s", c.failing.describeEvent(event), process, did)
			p.Mark.Event = event
			p.Mark.Reconcile = r.place()
		}
	}
	return p
}

// omission describes an effect that only the passing run has.
func (c *comparison) omission(e effect) *report.Parting {
	write := c.passing.stepOf(e)
	process := write.Point.Process
	didNot := fmt.Sprintf("did not %s %s", verbs[e.operation].base, c.passing.complement(e))
	if later := c.failing.counterpart(e); later != nil {
		didNot += " until " + check.FormatTime(c.failing.stepOf(*later).At)
	}
	p := &report.Parting{Text: process + " " + didNot, Passing: "does so at " + check.FormatTime(write.At)}
	p.Mark = report.PartingMark{
		Label: fmt.Sprintf("did not %s %s", verbs[e.operation].base, e.gist()), Process: process, Kind: e.object.Kind,
		Step: lastStepUntil(c.failing.Trace, write.At), Event: noStep,
	}
	theirs := queuesOf(c.passing.Trace, process, c.until)
	model := theirs.sender(e.step)
	if model == nil {
		return p
	}
	origin, isRetry := theirs.origin(model)
	if isRetry {
		p.Passing = "does so in a retry at " + check.FormatTime(write.At)
	}
	if origin == noStep {
		return p
	}
	ours := queuesOf(c.failing.Trace, process, c.until)
	event := ours.sameEvent(&c.passing.Trace.Steps[origin], c.until)
	if event == noStep {
		p.Passing += ", after " + c.passing.describeEvent(origin)
		return p
	}
	o := occasion{queues: ours, event: event, key: model.key, write: write, isRetry: isRetry}
	o.explain(p, c.failing.describeEvent(event), didNot)
	return p
}

// An occasion is a watch event of the failing run that leads to a write in the passing run.
type occasion struct {
	queues *queues
	event  int
	// key, write and isRetry describe the reconcile of the passing run.
	key     *check.Key
	write   *engine.Step
	isRetry bool
}

// explain adds what has become of the event to a parting. name describes the event, and didNot the omitted write.
func (o *occasion) explain(p *report.Parting, name, didNot string) {
	process := o.queues.process
	name += " at " + check.FormatTime(o.queues.trace.Steps[o.event].Raised)
	p.Mark.Step = o.event
	p.Mark.Event = o.event
	enqueued := o.queues.enqueuedBy(o.event)
	isEnqueued := slices.ContainsFunc(enqueued, func(key string) bool { return isSameName(key, o.key.Name) })
	r := o.queues.firstAfter(o.event, o.key)
	if r != nil {
		p.Mark.Reconcile = r.place()
		if failed := o.queues.failedRequest(r, o.write); failed != nil {
			didNot += fmt.Sprintf(" (its request failed: %s)", failed.Outcome)
		}
		if o.isRetry && r.isFinal() {
			p.Mark.Label = "did not requeue " + r.key.Name
			didNot = p.Mark.Label + " and " + didNot
		}
	}
	switch {
	case r == nil && isEnqueued:
		p.Text = fmt.Sprintf("%s enqueued %s, but %s %s", name, o.key.Name, process, didNot)
	case r == nil && len(enqueued) > 0:
		p.Text = fmt.Sprintf("%s did not enqueue %s, and %s %s", name, o.key.Name, process, didNot)
	case r == nil:
		p.Text = fmt.Sprintf("%s enqueued nothing, and %s %s", name, process, didNot)
	case isEnqueued:
		p.Text = fmt.Sprintf("%s woke %s, which %s", name, process, didNot)
	default: // another event has made up for this one
		p.Text = fmt.Sprintf("after %s, %s reconciled %s at %s, and %s", name, process, r.key.Name, check.FormatTime(r.attempt().Start), didNot)
	}
}

func (r *reconcile) place() *report.Reconcile {
	return &report.Reconcile{Queue: r.key.Queue, Key: r.key.Name, Number: r.index + 1}
}

// lastStepUntil returns the last step that is not later than a time, or the first step.
func lastStepUntil(t *engine.Trace, at time.Duration) int {
	next := slices.IndexFunc(t.Steps, func(s engine.Step) bool { return s.At > at })
	if next < 0 {
		next = len(t.Steps)
	}
	return max(next-1, 0)
}
