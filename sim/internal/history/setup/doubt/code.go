package doubt

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/callstack"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
)

// A function is a declaration in the operator's code.
type function struct{ file, name string }

// A visit is a waypoint that the operator passed after a number of steps.
type visit struct {
	*engine.Waypoint
	after int
}

func (v visit) function() function { return function{v.File, v.Function} }

// stackOf returns the functions that made the request of a step, innermost first.
func stackOf(step *engine.Step) (stack []function) {
	if step.Exchange == nil {
		return nil
	}
	for _, frame := range callstack.ParseAll(step.Exchange.Callers) {
		stack = append(stack, function{frame.File, frame.Declaration()})
	}
	return stack
}

// reconcilers returns the outermost functions of the operator's writes.
func (r *sampleRun) reconcilers() map[function]bool {
	all := map[function]bool{}
	for i := range r.Trace.Steps {
		step := &r.Trace.Steps[i]
		if stack := stackOf(step); len(stack) > 0 && r.byOperator(step) && engine.IsWrite(step.Point.Requested().Verb) {
			all[stack[len(stack)-1]] = true
		}
	}
	return all
}

// reaction returns the path through the code after the user's last action. A reconcile that was in progress has read
// the old objects, so the path begins with the next one.
func (r *sampleRun) reaction(reconcilers map[function]bool) (path []visit) {
	action := r.lastAction()
	for _, ran := range r.Trace.Ran {
		if ran.After > action && (ran.Process == "" || slices.Contains(r.processes, ran.Process)) {
			for _, w := range ran.Path {
				path = append(path, visit{w, ran.After})
			}
		}
	}
	begins := slices.IndexFunc(path, func(v visit) bool { return v.Kind == engine.EntersFunction && reconcilers[v.function()] })
	return path[max(begins, 0):]
}

// ranBefore reports whether the operator is through with the marked code, in its reaction to the user's last action,
// before it makes any of the calls. The code is through if its function gets to the marked line or beyond. An earlier
// return counts too, except that of a reconciler, which is how an operator waits.
func (r *sampleRun) ranBefore(mark cause.Mark, calls []call) bool {
	reconcilers, marked := r.reconcilers(), function{mark.File, mark.Function}
	path := r.reaction(reconcilers)
	// The other acts do not show where the write is made. A reconciler that skips the write may just be waiting.
	isAtFault := mark.Act == cause.Leaves || mark.Act == cause.Skips && !reconcilers[marked]
	if len(path) == 0 || !isAtFault {
		return false
	}
	end, unfinished := len(r.Trace.Steps), reconcilers[marked]
	if i := slices.IndexFunc(calls, func(c call) bool { return c.index >= path[0].after }); i >= 0 {
		// A return statement is passed before its results are evaluated, and those may include the call.
		end, unfinished = calls[i].index, unfinished || slices.Contains(stackOf(calls[i].Step), marked)
	}
	return slices.ContainsFunc(path, func(v visit) bool {
		returns := v.Kind == engine.ReturnsNil || v.Kind == engine.ReturnsValue
		return v.after <= end && v.function() == marked && (v.Line >= mark.Line || returns && !unfinished)
	})
}

// onlyOthersCall reports whether the marked code is in a reconciler, and all the calls come from other reconcilers.
func (r *sampleRun) onlyOthersCall(mark cause.Mark, calls []call) bool {
	reconcilers, marked := r.reconcilers(), function{mark.File, mark.Function}
	return reconcilers[marked] && !slices.ContainsFunc(calls, func(c call) bool {
		stack := stackOf(c.Step)
		return len(stack) == 0 || !reconcilers[stack[len(stack)-1]] || slices.Contains(stack, marked)
	})
}

// writesOthers reports whether the marked line leads to a write of another object than the wrong one. That the line has
// run then says nothing about the wrong object: a helper may create one Secret before a call, and another one after it.
func (r *sampleRun) writesOthers(mark cause.Mark, wrong engine.Ref) bool {
	return slices.ContainsFunc(r.Trace.Steps, func(step engine.Step) bool {
		return step.Exchange != nil && r.byOperator(&step) &&
			slices.ContainsFunc(step.Changes, func(c engine.Change) bool { return c.Ref.Name != wrong.Name }) &&
			slices.ContainsFunc(callstack.ParseAll(step.Exchange.Callers), func(f callstack.Frame) bool { return f.File == mark.File && f.Line == mark.Line })
	})
}
