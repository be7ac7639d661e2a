package cause

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/ids"
)

// The worker loop of client-go controllers is no part of a reconcile:
//
//	10 func processNext(queue, handler) {
//	11     item := queue.Get()
//	12     func() error {
//	13         handler(item)
//	14         return nil
//	15     }()
//	16 }
//	20 func syncPod(key) error {
//	21     if waiting {
//	22         return nil
//	23     }
//	24     return update(key)
//	25 }
//	30 func syncNode(key) error { return nil }
func TestDepartureIsInTheHandlerOfASharedWorker(t *testing.T) {
	at := func(w engine.Waypoint, function string, start int) *engine.Waypoint {
		w.File, w.Function, w.Start = "c/c.go", function, start
		return &w
	}
	enters := func(function string, line, end int) *engine.Waypoint {
		return at(engine.Waypoint{Kind: engine.EntersFunction, Line: line, End: end}, function, line)
	}
	returns := func(function string, start, line int) *engine.Waypoint {
		return at(engine.Waypoint{Kind: engine.ReturnsNil, Line: line, End: line}, function, start)
	}
	worker, closure, done := enters("processNext", 10, 16), enters("processNext", 12, 15), returns("processNext", 12, 14)
	waiting := at(engine.Waypoint{Kind: engine.EntersBlock, Line: 21, End: 23, Condition: "if waiting"}, "syncPod", 20)
	trace := &engine.Trace{
		Steps: []engine.Step{{
			Point:    engine.Point{Process: "op", Verb: "update", Kind: "Pod"},
			Exchange: &engine.Exchange{Callers: []string{"c/c.go:24 syncPod", "c/c.go:13 processNext.func1", "c/c.go:15 processNext"}},
		}},
		Ran: []engine.Ran{
			{Path: []*engine.Waypoint{worker}},
			{At: 1, After: 1, Path: []*engine.Waypoint{closure, enters("syncPod", 20, 25), waiting, returns("syncPod", 20, 22), done, worker}},
			{At: 2, After: 1, Path: []*engine.Waypoint{closure, enters("syncNode", 30, 30), returns("syncNode", 30, 30), done, worker}},
		},
	}
	p := newProgram(map[string]bool{"op": true}, trace)
	stack := p.stack(&trace.Steps[0])
	d := p.departure(lastReconcileOf(p.reconciler(stack), p.visits(trace, 2)), stack)
	if want := (Mistake{ids.Decides, "c syncPod", "if waiting"}); d == nil || d.at.Line != 22 || d.mistake() != want {
		t.Errorf("got %+v, want line 22 and %v", d, want)
	}
}
