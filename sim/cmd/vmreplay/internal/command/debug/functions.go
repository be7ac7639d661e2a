package debug

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/callstack"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
)

// parsePosition reads a frame of a call stack, or the place of a function. Only frames write "[...]" after a generic
// name, so parsePosition removes that mark, to make the two comparable.
func parsePosition(text string) callstack.Frame {
	return callstack.Parse(strings.ReplaceAll(text, "[...]", ""))
}

// isNamedReconcile reports whether the function or method of a position is named Reconcile, exported or not.
func isNamedReconcile(at callstack.Frame) bool {
	return strings.EqualFold(at.Function[strings.LastIndexByte(at.Function, '.')+1:], "reconcile")
}

// A codeMap relates the call stacks of a run to the functions that it entered. A function is named by
// its position in the source.
type codeMap struct {
	trace     *engine.Trace
	positions map[string]callstack.Frame // of the functions
	frames    map[string]string          // caches functionOf
}

func newCodeMap(t *engine.Trace) *codeMap {
	m := &codeMap{trace: t, positions: map[string]callstack.Frame{}, frames: map[string]string{}}
	for _, r := range t.Ran {
		for _, f := range r.Functions {
			if _, known := m.positions[f]; !known {
				m.positions[f] = parsePosition(f)
			}
		}
	}
	return m
}

// functionOf returns the function of a stack frame, or "" if it is not instrumented. A closure's place
// has the name of its declaration, so only the lines tell them apart.
func (m *codeMap) functionOf(frame string) string {
	best, known := m.frames[frame]
	if known {
		return best
	}
	at := parsePosition(frame)
	for f, p := range m.positions {
		declared, enclosed := at.Function == p.Function, strings.HasPrefix(at.Function, p.Function+".")
		isOtherFunction := !declared && !enclosed
		switch line := m.positions[best].Line; {
		case p.File != at.File || p.Line > at.Line || isOtherFunction:
		case best == "", declared && p.Line < line, enclosed && p.Line > line:
			best = f
		}
	}
	m.frames[frame] = best
	return best
}

// stack returns the functions that made a step's request, outermost first.
func (m *codeMap) stack(s *engine.Step) (functions []string) {
	if s.Exchange == nil {
		return nil
	}
	for _, frame := range slices.Backward(s.Exchange.Callers) {
		if f := m.functionOf(frame); f != "" {
			functions = append(functions, f)
		}
	}
	return slices.Compact(functions)
}

// firstAfter returns the set of the one function that runs first after a step, if any does.
func (m *codeMap) firstAfter(step int) map[string]bool {
	for _, r := range m.trace.Ran {
		if r.After > step && len(r.Functions) > 0 {
			return map[string]bool{r.Functions[0]: true}
		}
	}
	return nil
}

// isReconcile reports whether a function is declared with the name Reconcile.
func (m *codeMap) isReconcile(f string) bool {
	return isNamedReconcile(m.positions[f]) && m.functionOf(f) == f
}

// reconcilers returns the functions that handle one unit of work. These are the outermost functions
// named Reconcile. For a write without one on its stack, it is the function that the loop which waits
// for work calls, such as a syncHandler.
func (m *codeMap) reconcilers() map[string]bool {
	all, inner := map[string]bool{}, map[string]bool{}
	for f := range m.positions {
		if m.isReconcile(f) {
			all[f] = true
		}
	}
	loops, woken := m.loops()
	for i := range m.trace.Steps {
		s := &m.trace.Steps[i]
		stack := m.stack(s)
		at := slices.IndexFunc(stack, m.isReconcile)
		if at < 0 && engine.IsWrite(s.Point.Verb) && !check.Heartbeat(engine.ParseKey(s.Point.Kind, s.Point.Object), nil) {
			at = slices.IndexFunc(stack, func(f string) bool { return woken[f] && !loops[f] })
		}
		if at < 0 {
			continue
		}
		all[stack[at]] = true
		for _, f := range stack[at+1:] {
			inner[f] = inner[f] || f != stack[at]
		}
	}
	for f := range all {
		if inner[f] {
			delete(all, f)
		}
	}
	return all
}

// loops returns the functions that wait for work, and those that are entered when a watch event or a
// timer wakes the controller. A function waits if one that only it calls is then entered before it.
func (m *codeMap) loops() (loops, woken map[string]bool) {
	caller := map[string]string{} // "" if a function has several
	for i := range m.trace.Steps {
		stack := m.stack(&m.trace.Steps[i])
		for j := 1; j < len(stack); j++ {
			if other, called := caller[stack[j]]; !called {
				caller[stack[j]] = stack[j-1]
			} else if other != stack[j-1] {
				caller[stack[j]] = ""
			}
		}
	}
	loops, woken = map[string]bool{}, map[string]bool{}
	for _, r := range m.trace.Ran {
		if r.After == 0 {
			continue
		}
		if cause := &m.trace.Steps[r.After-1]; cause.At == r.At && cause.Point.Verb != engine.VerbDeliver {
			continue // a response or the start of the process
		}
		for j, f := range r.Functions {
			woken[f] = true
			if by := caller[f]; by != "" && !slices.Contains(r.Functions[:j], by) {
				loops[by] = true
			}
		}
	}
	return loops, woken
}
