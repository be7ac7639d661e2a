package cause

import (
	"path"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/callstack"
)

// A frame is a position of a call stack, with the function around it. Its Function is always that of a
// declaration, so only start tells a closure from the function that contains the closure.
type frame struct {
	callstack.Frame
	// start is the first line of the innermost function or closure, or 0 if the code is not instrumented.
	start int
}

func frameAt(w *engine.Waypoint) frame {
	return frame{callstack.Frame{File: w.File, Line: w.Line, Function: w.Function}, w.Start}
}

// name identifies the frame's function. It stays the same when code moves within its package.
func (f frame) name() string { return strings.TrimSpace(path.Dir(f.File) + " " + f.Function) }

// has reports whether a waypoint is in the frame's function, and not in a closure of it.
func (f frame) has(w *engine.Waypoint) bool { return f.start == w.Start && f.File == w.File }

func (f frame) mark(act Act) Mark {
	if f.File == "" {
		return Mark{}
	}
	return Mark{File: f.File, Line: f.Line, Function: f.Function, Act: act}
}

// functionName is like frame.name for the function of a mark.
func (m Mark) functionName() string {
	return frame{Frame: callstack.Frame{File: m.File, Function: m.Function}}.name()
}

// A visit records that a process passed a waypoint: a function's entry, a conditional block or a return
// statement. at is the virtual time, and after is the number of steps that the run had taken by then.
type visit struct {
	*engine.Waypoint
	at    time.Duration
	after int
}

// enters reports whether the visit begins a call of a frame's function.
func (v visit) enters(f frame) bool { return v.Kind == engine.EntersFunction && f.has(v.Waypoint) }

// A program is what some traced runs show of the code under test.
type program struct {
	processes map[string]bool
	// places holds the functions and blocks that ran, by file.
	places map[string][]*engine.Waypoint
	// requests holds the kinds for which each position has made a request, directly or through calls.
	requests map[frame]map[string]bool
	// calls holds the kinds that each position has changed in an external system. See separateCalls.
	calls map[frame]map[string]bool
	// writes holds the positions that have led to a write.
	writes map[frame]bool

	// The next three maps tell a reconciler from the loop that calls it. Each key is the first line of a function.
	// recurs holds the functions that are entered after the operator's first write, unlike main and its loop.
	recurs map[frame]bool
	// waits holds the functions that block when they are entered, as a worker does on an empty queue.
	waits map[frame]bool
	// callees holds, for each function, the functions that were entered directly after it.
	callees map[frame]map[frame]bool

	// frames caches the results of locate.
	frames map[string]frame
}

// newProgram collects what the traces show of the named processes. A trace may be nil.
func newProgram(processes map[string]bool, traces ...*engine.Trace) *program {
	p := &program{
		processes: processes, places: map[string][]*engine.Waypoint{}, requests: map[frame]map[string]bool{},
		writes: map[frame]bool{}, recurs: map[frame]bool{}, waits: map[frame]bool{},
		callees: map[frame]map[frame]bool{}, frames: map[string]frame{},
	}
	traces = slices.DeleteFunc(traces, func(t *engine.Trace) bool { return t == nil })
	known := map[engine.Waypoint]bool{}
	for _, t := range traces {
		p.addPath(t, known)
	}
	for _, t := range traces {
		for i := range t.Steps {
			s := &t.Steps[i]
			for _, f := range p.stack(s) {
				if p.requests[f] == nil {
					p.requests[f] = map[string]bool{}
				}
				p.requests[f][s.Point.Kind] = true
				p.writes[f] = p.writes[f] || p.isWrite(s)
			}
		}
	}
	return p
}

func (p *program) addPath(t *engine.Trace, known map[engine.Waypoint]bool) {
	// wrote[n] reports that, after n steps, there has been a write since a process last started.
	wrote, raised := make([]bool, len(t.Steps)+1), map[time.Duration]bool{}
	for i := range t.Steps {
		s := &t.Steps[i]
		if p.isRequest(s) {
			raised[s.Raised] = true
		}
		wrote[i+1] = p.isWrite(s) || wrote[i] && (s.Point.Verb != engine.VerbStart || !p.processes[s.Point.Process])
	}
	for _, r := range t.Ran {
		if !p.hasRun(r) {
			continue
		}
		for i, w := range r.Path {
			if w.Kind != engine.EntersFunction && w.Kind != engine.EntersBlock {
				continue
			}
			if !known[*w] {
				known[*w] = true
				p.places[w.File] = append(p.places[w.File], w)
			}
			if f := frameAt(w); w.Kind == engine.EntersFunction {
				p.recurs[f] = p.recurs[f] || wrote[min(r.After, len(t.Steps))]
				p.waits[f] = p.waits[f] || i == len(r.Path)-1 && !raised[r.At]
				if i+1 < len(r.Path) && r.Path[i+1].Kind == engine.EntersFunction {
					p.addCallee(f, frameAt(r.Path[i+1]))
				}
			}
		}
	}
}

// hasRun reports whether a record of executed code may be that of the program.
func (p *program) hasRun(r engine.Ran) bool { return r.Process == "" || p.processes[r.Process] }

func (p *program) addCallee(f, callee frame) {
	if p.callees[f] == nil {
		p.callees[f] = map[frame]bool{}
	}
	p.callees[f][callee] = true
}

// isRequest reports whether a step is a request or call that the program's own code made, other than a
// watch or a heartbeat.
func (p *program) isRequest(s *engine.Step) bool {
	return p.processes[s.Point.Process] && s.Exchange != nil && len(s.Exchange.Callers) > 0 && s.Point.Verb != "watch" && !isHeartbeatStep(s)
}

// isWrite reports whether a step satisfies isRequest, and asks to change an object. A call to an external system
// counts if it has changed one.
func (p *program) isWrite(s *engine.Step) bool {
	verb := s.Point.Requested().Verb
	return p.isRequest(s) && (verb == engine.VerbCall && len(s.Changes) > 0 || slices.Contains([]string{"create", "update", "patch", "delete", "deletecollection"}, verb))
}

// lastWrite returns the index of the last step that satisfies both isWrite and is, or -1.
func (p *program) lastWrite(steps []engine.Step, is func(*engine.Step) bool) int {
	return lastIndex(steps, func(s engine.Step) bool { return p.isWrite(&s) && is(&s) })
}

func anyStep(*engine.Step) bool { return true }

// stack returns the call stack of a step, innermost first. If some of it is instrumented, it leaves out
// the rest, such as a generated client.
func (p *program) stack(s *engine.Step) []frame {
	if s.Exchange == nil || !p.processes[s.Point.Process] {
		return nil
	}
	return p.resolve(s.Exchange.Callers)
}

// resolve returns the frames of a call stack. If some frames are in instrumented code, it returns only those.
func (p *program) resolve(callers []string) []frame {
	all := make([]frame, len(callers))
	for i, text := range callers {
		if _, known := p.frames[text]; !known {
			p.frames[text] = p.locate(callstack.Parse(text))
		}
		all[i] = p.frames[text]
	}
	if slices.ContainsFunc(all, func(f frame) bool { return f.start > 0 }) {
		return slices.DeleteFunc(all, func(f frame) bool { return f.start == 0 })
	}
	return all
}

// locate finds the innermost function or closure around a position, among those that ran.
func (p *program) locate(at callstack.Frame) frame {
	f := frame{Frame: at}
	f.Function = at.Declaration()
	for _, w := range p.places[at.File] {
		if w.Kind != engine.EntersFunction || at.Line < w.Line || at.Line > w.End || w.Line <= f.start {
			continue
		}
		// The first and the last line of a closure also belong to the enclosing function. For example, that
		// function calls the closure in the line "}()".
		inside := w.Line < at.Line && at.Line < w.End || at.Line == w.Line && at.InClosure()
		if inside || f.start == 0 {
			f.start, f.Function = w.Start, w.Function
		}
	}
	return f
}

// isHelper reports whether a position makes requests for several kinds, as a shared createOrUpdate does.
func (p *program) isHelper(f frame) bool { return len(p.requests[f]) > 1 || len(p.calls[f]) > 1 }

// separateCalls makes a helper of each position whose calls to an external system change several kinds in some runs, such as
// the function that commits every transaction of a database.
func (p *program) separateCalls(runs ...[]engine.Step) {
	p.calls = map[frame]map[string]bool{}
	for _, s := range slices.Concat(runs...) {
		if s.Point.Verb != engine.VerbCall || len(s.Changes) == 0 {
			continue
		}
		for _, f := range p.stack(&s) {
			if p.calls[f] == nil {
				p.calls[f] = map[string]bool{}
			}
			p.calls[f][s.Changes[0].Ref.Kind] = true
		}
	}
}

// site returns the innermost frame of a stack that is not in a shared helper: the code that asks for the
// request.
func (p *program) site(stack []frame) frame {
	if len(stack) == 0 {
		return frame{}
	}
	return stack[max(0, slices.IndexFunc(stack, func(f frame) bool { return !p.isHelper(f) }))]
}

// reconcile returns the inner part of a call stack, which belongs to one reconcile. It drops the outer
// frames: main, the worker's loop, and a closure in which that loop calls the handlers of several queues.
func (p *program) reconcile(stack []frame) []frame {
	for i, f := range slices.Backward(stack) {
		f.Line = f.start
		dispatches := i > 0 && i+1 < len(stack) && stack[i+1].name() == f.name() && len(p.callees[f]) > 1
		if p.recurs[f] && !p.waits[f] && !dispatches {
			return stack[:i+1]
		}
	}
	return stack
}

// reconciler returns the frame of the function with which the reconcile of a stack begins.
func (p *program) reconciler(stack []frame) frame {
	stack = p.reconcile(stack)
	if len(stack) == 0 {
		return frame{}
	}
	return stack[len(stack)-1]
}

// reconcilerOf returns the frame of the function with which the reconcile begins that makes the request of a step.
func (p *program) reconcilerOf(s *engine.Step) frame { return p.reconciler(p.stack(s)) }

// isFrom reports whether a reconcile that begins with the function reconciler makes the request of a step.
func (p *program) isFrom(s *engine.Step, reconciler frame) bool {
	return p.reconcilerOf(s).name() == reconciler.name()
}

// writesIn reports whether any source position that satisfies the predicate has led to a write.
func (p *program) writesIn(is func(frame) bool) bool {
	for f, writes := range p.writes {
		if writes && is(f) {
			return true
		}
	}
	return false
}

// setup returns the function that registers a reconciler. By kubebuilder's convention, that is the method
// SetupWithManager of the reconciler's type.
func (p *program) setup(reconciler frame) frame {
	receiver, _, isMethod := strings.Cut(reconciler.Function, ".")
	for _, w := range p.places[reconciler.File] {
		if isMethod && w.Kind == engine.EntersFunction && strings.HasPrefix(w.Function, receiver+".Setup") {
			return frameAt(w)
		}
	}
	return frame{}
}

// visits returns the waypoints that the processes passed in a run up to a time, in order.
func (p *program) visits(t *engine.Trace, until time.Duration) (all []visit) {
	for _, r := range t.Ran {
		if r.At <= until && p.hasRun(r) {
			for _, w := range r.Path {
				all = append(all, visit{w, r.At, r.After})
			}
		}
	}
	return all
}

// encloses reports whether a waypoint is a block with the given line inside it. The lines of an if
// statement's braces are outside.
func encloses(w *engine.Waypoint, line int) bool {
	isCase := strings.HasPrefix(w.Condition, "case ") || w.Condition == "default"
	return w.Kind == engine.EntersBlock && w.Line < line && (line < w.End || isCase && line == w.End)
}

func isReturn(w *engine.Waypoint) bool {
	return w.Kind == engine.ReturnsNil || w.Kind == engine.ReturnsValue
}
