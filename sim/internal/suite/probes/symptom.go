package probes

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/probes/world"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// This file judges the replay of a saved probe. The rules of a search stay silent unless they can name the mistake, because a
// false alarm costs more than a miss. The user has accepted a saved finding as true, so its replay asks only for the symptom.

// A Symptom is what a saved finding of a probe has shown.
type Symptom struct {
	Rule ProbeRule
	// Kind is that of RuleViolation.Object. If it is empty, as in older files, any kind counts.
	Kind string
	// Line stands in for the line to look at if the run has none.
	Line wire.StackLine
}

// In returns nil unless the run of a probe has the symptom, or crashes. test names the probed test.
func (s Symptom) In(r *suite.SuiteResult, test string) *RuleViolation {
	if r.Probe == nil || !r.Probe.HasBegun {
		return nil
	}
	h := newHistory(r)
	v := crashIn(h, test)
	if v == nil && len(h.Steps) > 0 {
		v = s.find(h)
	}
	if v != nil && len(v.Lines) == 0 {
		v.Lines = []wire.StackLine{s.Line}
	}
	return v
}

func (s Symptom) find(h *history) *RuleViolation {
	switch s.Rule {
	case Panic:
		return panicAfterDeletion(h)
	case StuckDeletion:
		return s.stuckObject(h)
	case UnwatchedChild:
		return missingChild(h)
	case LostWakeUp:
		return s.pendingWrite(h)
	case NamesakeWrite: // this rule has no excuse
		if all := namesakeWritesIn(h); len(all) > 0 {
			return &all[0]
		}
	}
	return nil
}

// IsTestedBy reports whether a probe that has taken all its steps could have shown the symptom. After an edit, the saved number
// may mean an object of the test in place of a child.
func (s Symptom) IsTestedBy(r *suite.SuiteResult) bool {
	return s.Rule != UnwatchedChild || deletedChild(newHistory(r)) != nil
}

func (s Symptom) concerns(kind string) bool { return s.Kind == "" || s.Kind == kind }

// crashIn takes a panic that nothing recovers, or a call of os.Exit such as log.Fatal makes.
func crashIn(h *history, test string) *RuleViolation {
	r := h.result
	if r.Ending != suite.Crashed && r.Ending != suite.Exited {
		return nil
	}
	steps := h.BegunSteps()
	v := &RuleViolation{
		Rule: Panic, At: r.Elapsed, After: steps[len(steps)-1].After,
		Title:  "the process ends during the probe",
		Effect: "the test binary has crashed or called os.Exit",
		Fix:    "return an error in place of ending the process",
	}
	for _, ended := range append(slices.Clip(r.EndedBy), r.Test(test)) {
		if ended != nil && ended.Failure != nil {
			v.Effect = cmp.Or(firstLine(ended.Failure.Message), v.Effect)
			v.Lines = innermost(ended.Failure.Stack)
			v.Acts = []ObservedAct{{Text: "the process ends", Stack: ended.Failure.Stack}}
			break
		}
	}
	return v
}

// panicAfterDeletion takes any panic while the target is the only object that the probe has deleted.
func panicAfterDeletion(h *history) *RuleViolation {
	deletion := h.begun(wire.StepDelete)
	for _, p := range h.Panics {
		if deletion != nil && p.At >= deletion.Start && !h.hasBegun(wire.StepDeleteRest, p.At) {
			return new(violationOfPanic(deletion, p))
		}
	}
	return nil
}

// stuckObject takes an object that a controller's finalizer still holds at the end, for whatever reason.
func (s Symptom) stuckObject(h *history) *RuleViolation {
	outlast := h.step(wire.StepOutlast)
	if outlast == nil {
		return nil
	}
	for _, o := range slices.Backward(h.objectsBefore(h.end()).Where((*world.TrackedObject).IsTerminating)) {
		finalizer := finalizerOfController(o)
		if finalizer == "" || !s.concerns(o.Kind) {
			continue
		}
		adding := o.Adding(finalizer)
		isBlocked := h.keyBefore(adding.Worker, h.end()).isRunning
		if !h.hasAnsweredEnqueue() && !isBlocked { // the test has stopped its manager
			continue
		}
		return &RuleViolation{
			Rule: StuckDeletion, At: h.end(), After: outlast.After, Object: o.Ref,
			Title:  "the deletion of " + one(o.Kind) + " never finishes",
			Effect: describeStuck(h, o, finalizer),
			Acts:   []ObservedAct{h.observeWrite("", adding, " to add the finalizer")},
			Fix:    "remove the finalizer even if the objects that the clean-up needs are gone",
			Lines:  suite.LineAndCaller(adding.Stack),
		}
	}
	return nil
}

// deletedChild returns the target of the probe if a controller has created it, or nil.
func deletedChild(h *history) *world.TrackedObject {
	deletion := h.step(wire.StepDelete)
	if deletion == nil {
		return nil
	}
	target := h.objectsBefore(deletion.Start).Newest(deletion.Target)
	if target == nil || !target.IsChild() {
		return nil
	}
	return target
}

// missingChild takes a child that does not come back without the probe's help. A creation after the enqueue counts only if its key
// had a requeue pending, which would have done the same later.
func missingChild(h *history) *RuleViolation {
	child := deletedChild(h)
	if child == nil || !h.hasAnsweredEnqueue() {
		return nil
	}
	deletion := h.step(wire.StepDelete)
	i := slices.IndexFunc(h.Steps, func(s suite.ProbeStepRun) bool { return s.Step == wire.StepEnqueue && s.Start > deletion.Start })
	if i < 0 || i+stepsOfCheck > len(h.Steps) {
		return nil
	}
	enqueue := h.Steps[i]
	end := h.Steps[i+stepsOfCheck-1].End
	lines := suite.LineAndCaller(child.Creation.Stack)
	restores := func(w suite.RecordedWrite) bool {
		mayHaveGeneratedName := w.Ref.Kind == child.Kind && slices.Equal(suite.LineAndCaller(w.Stack), lines)
		isChild := w.Ref == child.Ref || mayHaveGeneratedName
		needsNoHelp := w.At < enqueue.Start || h.keyBefore(w.Worker, enqueue.Start).isBusy
		return w.Type == engine.Added && isChild && needsNoHelp
	}
	if slices.ContainsFunc(h.writesBetween(deletion.Start, end), restores) {
		return nil
	}
	return &RuleViolation{
		Rule: UnwatchedChild, At: enqueue.Start, After: enqueue.After, Object: child.Ref,
		Title:  "a deleted " + child.Kind + " does not come back",
		Effect: fmt.Sprintf("%s is still missing after %v", named(child.Ref), (enqueue.Start - deletion.Start).Round(time.Second)),
		Acts:   []ObservedAct{h.observeWrite("before the deletion, ", child.Creation, "")},
		Fix:    "watch the " + child.Kind + ", and create it whenever a reconcile finds none",
		Lines:  lines,
	}
}

// pendingWrite takes a write that only an enqueue before the deletion brings about, whatever the controller has missed.
func (s Symptom) pendingWrite(h *history) *RuleViolation {
	for i, step := range h.Steps {
		if step.Step != wire.StepEnqueue || i+stepsOfCheck > len(h.Steps) || h.hasBegun(wire.StepDelete, step.Start) {
			continue
		}
		for _, late := range writesAfter(h, step, h.Steps[i+2].Start, h.Steps[i+3].End) {
			if !late.needsEnqueue() || !s.concerns(late.Ref.Kind) {
				continue
			}
			return &RuleViolation{
				Rule: LostWakeUp, At: late.At, After: step.After, IsBeforeDeletion: true, Object: late.Ref,
				Title:  "nothing wakes the controller although it has work to do",
				Effect: "nothing has enqueued the key " + late.key.key + ", which has work to do",
				Acts:   []ObservedAct{h.observeWrite("only when the probe enqueues the key, ", late.RecordedWrite, describeChanges(late.changes))},
				Fix:    "watch each kind that the reconcile reads, or requeue the key",
				Lines:  suite.LineAndCaller(late.Stack),
			}
		}
	}
	return nil
}

func firstLine(text string) string {
	line, _, _ := strings.Cut(strings.TrimSpace(text), "\n")
	return line
}

func innermost(stack []wire.StackLine) []wire.StackLine { return stack[:min(len(stack), 1)] }
