package generate

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// A window is what a survey shows between one edit and the next.
type window struct {
	// reached reports that the run lasted until the edit, and applied and rejected what became of it.
	reached, applied, rejected bool
	// rejection is the answer of the API server to a rejected edit.
	rejection string
	// effect names the children that the operator wrote, and created lists the kinds that it created.
	effect  string
	created []string
	// children lists the objects that the operator created.
	children []child
	// broke reports a panic, an exit, a hot loop or a denied request.
	broke bool
	// tooLarge reports that the edit led to more than maxObjects objects.
	tooLarge bool
	// troubled reports that the object works worse than the sample at the end of the window.
	troubled bool
	// cause is that of the last error that makes it so, or "".
	cause string
	state oracle.State
	units []unit
}

// refused reports whether the object does not work with the window's edit, or does not get it.
func (w *window) refused() bool { return !w.applied || w.tooLarge || w.broke || w.troubled }

// A creationRun describes the run that only creates the object.
type creationRun struct {
	// Creation has no trace unless the creation has happened as planned.
	oracle.Creation
	// run is the whole result.
	run *run.Result
	// children lists the objects that the operator created.
	children []child
	// denied holds the verb and kind of the requests that RBAC denies even then.
	denied map[string]bool
	// failed are the checks that fail even then.
	failed []string
	// steps is the length of the run, and interval the time that a survey gives each edit.
	steps    int
	interval time.Duration
	// limits cut the combined histories of a costly subject short.
	limits engine.Limits
}

func (ob observer) creationOf(r *run.Result) creationRun {
	run := r.Trace
	b := creationRun{run: r, failed: r.Failed(), denied: map[string]bool{}}
	b.Trace, b.Kinds, b.Errors = run, map[string]bool{}, map[string]bool{}
	b.steps, b.interval, b.limits = len(run.Steps), ob.intervalFor(run), limitsFor(run)
	b.Troubled = state.NewLedger(run, ob.target.Processes).End().Failing()
	var whole window
	ob.observeSteps(&whole, run.Steps)
	b.children = whole.children
	for _, kind := range whole.created {
		b.Kinds[kind] = true
	}
	for i := range run.Steps {
		if step := &run.Steps[i]; step.Denial != nil {
			b.denied[step.Point.Verb+" "+step.Point.Kind] = true
		}
	}
	for i := range run.Notes {
		if text := ob.loggedError(&run.Notes[i]); text != "" {
			b.Errors[text] = true
		}
	}
	return b
}

// intervalFor returns how long an edit may take to converge: twice as long as the creation, because an edit may have
// to stop the pods before it starts them. More time is of no use if the creation itself does not converge.
func (ob observer) intervalFor(creation *engine.Trace) time.Duration {
	for i, step := range slices.Backward(creation.Steps) {
		if !run.Wrote(creation.Steps[i:i+1], ob.target.Processes) {
			continue
		}
		if creation.End-step.At < unconvergedInterval {
			return unconvergedInterval
		}
		return min(max(2*(step.At-ob.target.Created).Round(time.Second), minInterval), maxInterval)
	}
	return minInterval
}

// loggedError returns the cause of an error that the operator logged, or "".
func (ob observer) loggedError(n *engine.Note) string {
	if n.Source != protocol.SourceLog || n.Op != "error" || !slices.Contains(ob.target.Processes, n.Process) {
		return ""
	}
	return oracle.CauseOf(n.Text)
}

// windowsOf splits a survey at the times of its edits. before is the state before the first.
func (v *surveyor) windowsOf(r *run.Result, starts []time.Duration) (before oracle.State, windows []window) {
	s := v.subject
	run, interval := r.Trace, s.creation.interval
	ends := []time.Duration{starts[0] - 1}
	for _, start := range starts {
		ends = append(ends, start+interval-1)
	}
	states := state.StatesAt(run, s.Processes, ends)
	windows = make([]window, len(starts))
	at := func(t time.Duration) *window {
		if t < starts[0] || t > ends[len(ends)-1] {
			return &window{}
		}
		return &windows[(t-starts[0])/interval]
	}
	for i, start := range starts {
		w := &windows[i]
		w.reached, w.state = start <= run.End, states[i+1]
		w.troubled = w.state.WorseThan(states[0])
		steps := between(run.Steps, start, start+interval)
		s.observer().observeSteps(w, steps)
		w.tooLarge = remaining(steps) > maxObjects
		w.units = s.observer().unitsOf(r, "edit", start, start+interval)
	}
	// An error counts if it comes so late in its window that it is not due to a conflict or a stale cache. It also counts if
	// it is the operator's whole reaction: a terminal error is not retried, and a back-off may outlast the window.
	for i := range run.Notes {
		n := &run.Notes[i]
		if text, w := s.observer().loggedError(n), at(n.At); text != "" && !s.creation.Errors[text] {
			isLate := (n.At-starts[0])%interval > interval/3
			isWholeReaction := !isLate && w.effect == "" && !continuesAfter(run, s.Processes, i, interval/3)
			if isLate || isWholeReaction {
				w.troubled, w.cause = true, text
			}
		}
	}
	for _, n := range run.Recovered {
		at(n.At).broke = true
	}
	for _, exit := range r.Exits {
		at(exit.At).broke = true
	}
	at(run.End).broke = true // a run that ends within a window was stopped
	return states[0], windows
}

// continuesAfter reports whether the operator logs or writes anything within some time after a note, as a retry would.
func continuesAfter(result *engine.Trace, processes []string, note int, within time.Duration) bool {
	from := result.Notes[note].At
	for _, n := range result.Notes[note+1:] {
		if n.At >= from+within {
			break
		} else if n.At > from && slices.Contains(processes, n.Process) {
			return true
		}
	}
	return run.Wrote(between(result.Steps, from+1, from+within), processes)
}

// between returns the steps from one time up to another.
func between(steps []engine.Step, from, until time.Duration) []engine.Step {
	position := func(t time.Duration) int {
		i, _ := slices.BinarySearchFunc(steps, t, func(step engine.Step, t time.Duration) int { return int(min(max(step.At-t, -1), 1)) })
		return i
	}
	return steps[position(from):position(until)]
}

// observeSteps records what the user and the operator do in some steps.
func (ob observer) observeSteps(w *window, steps []engine.Step) {
	written := map[string]bool{}
	for i := range steps {
		step := &steps[i]
		if step.Point.Process == engine.User {
			w.applied, w.rejected = step.Class() == engine.ClassOK, step.Class() != engine.ClassOK
			if w.rejected {
				w.rejection = step.Outcome
			}
		}
		if !slices.Contains(ob.target.Processes, step.Point.Process) {
			continue
		}
		isNewDenial := step.Denial != nil && !ob.creation.denied[step.Point.Verb+" "+step.Point.Kind]
		w.broke = w.broke || isNewDenial
		for _, c := range step.Changes {
			if ob.isOwnKind(c.Ref.Kind) {
				continue
			}
			if c.After != nil && check.Heartbeat(c.Ref, c.After.Content()) {
				continue
			}
			object := child{c.Ref.Kind, state.Role(c.Ref.Key())}
			written[object.kind+" "+object.role] = true
			if c.Before == nil && !slices.Contains(w.children, object) {
				w.children = append(w.children, object)
			}
			if c.Before == nil && !slices.Contains(w.created, c.Ref.Kind) {
				w.created = append(w.created, c.Ref.Kind)
			}
		}
	}
	w.effect = strings.Join(slices.Sorted(maps.Keys(written)), ", ")
}

// isOwnKind reports whether a kind in a trace is that of the subject.
func (ob observer) isOwnKind(kind string) bool { return state.BareKind(kind) == ob.target.Kind() }
