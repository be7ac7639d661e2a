package cause

import (
	"cmp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// A blame is the search for the process that is at fault in a run of several programs.
type blame struct {
	*Analyzer
	run    *run.Result
	failed *check.Result
	forks  []fork // none if the reference run fails too
}

// process returns the process at fault, from the strongest evidence that the run has.
func (b blame) process() string {
	for _, evidence := range []func() string{b.misbehaving, b.amongForks, b.violating, b.faulted, b.lastWriter} {
		if process := evidence(); b.underTest[process] {
			return process
		}
	}
	return b.scenario.Controllers[0].Name
}

// misbehaving returns the process if the failed check is about the conduct of one process, such as a panic or a loop.
func (b blame) misbehaving() string {
	r := b.run
	switch b.failed.Name {
	case check.NoPanic, check.NoExit:
		isReported := func(e run.Exit) bool { return e.Panicked == (b.failed.Name == check.NoPanic) }
		if i := slices.IndexFunc(r.Exits, isReported); i >= 0 {
			first, _, _ := strings.Cut(r.Exits[i].Process, " or ") // such processes share a binary
			return first
		}
		if len(r.Trace.Recovered) > 0 {
			return r.Trace.Recovered[0].Process
		}
	case check.NoForbidden:
		if i := slices.IndexFunc(r.Denials, func(d run.Denial) bool { return !d.Tolerated }); i >= 0 {
			return r.Denials[i].Point.Process
		}
	case check.HotLoop:
		return cmp.Or(b.retrying(), b.busiest())
	}
	switch demandOf(b.scenario, b.failed.Name).(type) {
	case *check.RetriesBackOff:
		return b.retrying()
	case *check.LoopsEnd, *check.FlappingEnds:
		return b.busiest()
	}
	return ""
}

// retrying returns the process that retries a key without back-off, or "".
func (b blame) retrying() string {
	if burst := state.FirstRetryBurst(b.run.Trace); burst != nil {
		return burst.Process
	}
	return ""
}

// busiest returns the process with the most of the last requests before the failure.
func (b blame) busiest() (process string) {
	requests, seen := map[string]int{}, 0
	for _, s := range slices.Backward(b.run.Trace.Steps) {
		at := s.Point.Process
		if s.At > b.failed.At || !b.underTest[at] || s.Point.Verb == engine.VerbDeliver || isHeartbeatStep(&s) {
			continue
		}
		requests[at]++
		if requests[at] > requests[process] {
			process = at
		}
		seen++
		if seen == loopWindow {
			break
		}
	}
	return process
}

// amongForks returns the process whose write is the first that makes the runs end differently. A program that waits
// for a missing write of another, or that copies a wrong value, differs only later. There are two exceptions:
//   - Another course of events is not wrong in itself: a delay may decide whether a job is cancelled or finishes. If the
//     writer of the checked object watches that other course and does not follow it, that writer is at fault.
//   - A program that is merely late makes no fork, but may hold up a fake, such as the kubelet. A program that then waits
//     for the fake is not at fault.
func (b blame) amongForks() string {
	ours := ownForks(b)
	neglected := b.neglected()
	switch {
	case len(ours) == 0:
		return ""
	case neglected != nil:
		return neglected.process
	case b.waitsForFake(ours[0]) && b.underTest[b.faulted()]:
		return b.faulted()
	}
	return ours[0].process
}

// ownForks returns the forks of the programs before the failure.
func ownForks(b blame) []fork {
	return slices.DeleteFunc(slices.Clone(b.forks), func(f fork) bool { return !b.underTest[f.process] || f.at > b.failed.At })
}

// neglected returns the write of the checked object that is omitted because its program ignores another course, or nil.
func (b blame) neglected() *fork {
	ours := ownForks(b)
	isChecked := b.checkedObjects()
	for _, f := range ours {
		if isChecked(f.object) && f.process != ours[0].process && b.ignoresOtherCourse(f, ours[0]) {
			return &f
		}
	}
	return nil
}

// waitsForFake reports whether the first fork of the programs is an omitted write, and follows an omitted write of a
// fake that its program watches.
func (b blame) waitsForFake(first fork) bool {
	return !first.isMade && slices.ContainsFunc(b.forks, func(f fork) bool {
		isFake := !b.underTest[f.process] && f.process != engine.User
		return isFake && !f.isMade && f.at < first.at && watches(b.run.Trace.Steps, first.process, f.object.Kind)
	})
}

// ignoresOtherCourse reports whether the writer of the checked object only omits a write, although it watches an object that
// takes another course in the failing run. That course must belong to the first fork: the same process writes it, or the
// writer of the checked object watches the first fork too.
func (b blame) ignoresOtherCourse(checked, first fork) bool {
	sees := func(f fork) bool { return watches(b.run.Trace.Steps, checked.process, f.object.Kind) }
	follows := slices.ContainsFunc(b.forks, func(f fork) bool { return f.isMade && f.process == checked.process && f.object == checked.object })
	isOtherCourse := func(f fork) bool {
		isRelated := f.process == first.process || sees(first)
		return f.isMade && f.process != checked.process && isRelated && sees(f)
	}
	return !follows && slices.ContainsFunc(b.forks, isOtherCourse)
}

// violating returns the process whose write violates the check, or "".
func (b blame) violating() string { return b.failed.After.Process }

// faulted returns the process that suffers the first fault of the search, or "".
func (b blame) faulted() string {
	if !b.reference.passes {
		return ""
	}
	head := 0
	steps, passing := b.run.Trace.Steps, b.reference.steps
	for head < min(len(steps), len(passing)) && isSameStep(&steps[head], &passing[head]) {
		head++
	}
	if head == len(passing) {
		return ""
	}
	return passing[head].Point.Process // this step is late or has another outcome in the failing run
}

func isSameStep(a, b *engine.Step) bool {
	return a.Point == b.Point && a.At == b.At && a.Outcome == b.Outcome
}

// lastWriter returns the process that last wrote an object which the check reads. A check often compares a result with
// its input, so an object that no other program watches comes first.
func (b blame) lastWriter() string {
	isChecked := b.checkedObjects()
	for _, counts := range []func(engine.Ref, string) bool{
		func(ref engine.Ref, writer string) bool {
			return isChecked(ref) && !b.isWatchedByOthers(ref.Kind, writer)
		},
		func(ref engine.Ref, _ string) bool { return isChecked(ref) },
		func(engine.Ref, string) bool { return true },
	} {
		for _, s := range slices.Backward(b.run.Trace.Steps) {
			writer := s.Point.Process
			isEvidence := func(c engine.Change) bool { return !IsHeartbeat(c) && counts(c.Ref, writer) }
			if s.At <= b.failed.At && b.underTest[writer] && slices.ContainsFunc(s.Changes, isEvidence) {
				return writer
			}
		}
	}
	return ""
}

// isWatchedByOthers reports whether another program than that of a process watches a kind.
func (b blame) isWatchedByOthers(kind, process string) bool {
	for other := range b.underTest {
		if b.programs[other] != b.programs[process] && watches(b.run.Trace.Steps, other, kind) {
			return true
		}
	}
	return false
}

// checkedObjects returns a function that reports whether the failed check is about an object.
func (b blame) checkedObjects() func(engine.Ref) bool {
	if v := violationOf(b.run.Violations, b.failed.Name); v != nil && len(v.Differences) > 0 {
		return func(ref engine.Ref) bool { return ref == v.Differences[0].Object }
	}
	if isRead := ObjectsOf(b.scenario, b.failed.Name); isRead != nil {
		return isRead
	}
	return func(engine.Ref) bool { return false }
}
