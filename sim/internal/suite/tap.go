package suite

import (
	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// A tap connects the engine of one environment to the recorder.
type tap struct {
	*recorder
	environment *environment
	// pending holds the operations that the engine has not executed, by their points in that engine.
	pending map[engine.Point]*Operation
	// creators holds the test during which each object was created.
	creators map[engine.Ref]*TestRun
	// changes are those of the step in progress.
	changes []engine.Change
}

// inject implements engine.Config.Inject. Discovery, bookmarks, leader election and envtest's own requests are no
// operations, so they never get a fault.
func (t *tap) inject(p engine.Point, request *engine.Request) engine.Fault {
	t.operations++
	s := t.current()
	bySuite := p.Process == wire.ActorTest || p.Process == wire.ActorController
	if s == nil || !bySuite || request == nil && p.Verb != engine.VerbDeliver || p.Kind == "" || p.Kind == "Lease" || p.Detail == engine.Bookmark {
		return engine.Fault{}
	}
	o := &Operation{Step: p, Object: engine.ParseKey(p.Kind, p.Object), Origin: t.decodeOrigin(""), Raised: t.environment.engine.Elapsed()}
	if request != nil {
		info := t.environment.server.described
		o.Object, o.Origin = engine.Ref{Kind: p.Kind, Namespace: info.Namespace, Name: info.Name}, t.decodeOrigin(request.Header[wire.HeaderOrigin])
	}
	if o.SetUp {
		return engine.Fault{}
	}
	o.Point = engine.Point{Process: p.Process, Verb: p.Verb, Kind: p.Kind, Detail: p.Detail}
	if t.isLeftover(o) {
		o.Point.Object = Leftover
	}
	t.raise(s, o)
	if t.pending[p] = o; t.KeepsTrace {
		s.Trace = t.environment.engine.Trace()
		o.Cluster = s.Trace
	}
	return o.Fault
}

// isLeftover reports whether a controller's operation is about an object of a test that has ended. Such operations are
// absent when the running test runs alone, and must not shift the numbers of the others.
func (t *tap) isLeftover(o *Operation) bool {
	creator := t.creators[o.Object]
	return creator != nil && creator.State != wire.Running && !o.ByTest()
}

func (t *tap) committed(c engine.Change) {
	t.changes = append(t.changes, c)
	if c.Type == engine.Deleted {
		delete(t.creators, c.Ref)
	} else if s := t.current(); s != nil && c.Type == engine.Added {
		t.creators[c.Ref] = s.TestRun
	}
	if t.KeepsTrace {
		t.environment.engine.Committed(c)
	}
}

// executed implements engine.Config.Observe.
func (t *tap) executed(step *engine.Step) {
	if o := t.pending[step.Point]; o != nil {
		delete(t.pending, step.Point)
		o.At, o.Status, o.Version, o.Changes = step.At, step.Status(), step.Version, t.changes
		t.storms.observe(o)
		if step.Exchange != nil {
			for _, f := range o.Stack {
				step.Exchange.Callers = append(step.Exchange.Callers, f.String()+" "+f.Function)
			}
		}
	}
	t.changes = nil
}
