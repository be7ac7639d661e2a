package suite

import (
	"strconv"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/naming"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// A tap connects the engine of one environment to the recorder.
type tap struct {
	*recorder
	environment *environment
	// pending holds the operations that the engine has not executed, by their points in that engine.
	pending map[engine.Point]*Operation
	// changes are those of the step in progress.
	changes []engine.Change
}

// inject implements engine.Config.Inject. Only the operations of a test get a fault: see package naming.
func (t *tap) inject(p engine.Point, request *engine.Request) engine.Fault {
	t.countOperation()
	if request == nil && p.Verb != engine.VerbDeliver {
		return engine.Fault{}
	}
	object := engine.ParseKey(p.Kind, p.Object)
	origin := t.decodeOrigin("")
	if request != nil {
		info := t.environment.server.described
		object = engine.Ref{Kind: p.Kind, Namespace: info.Namespace, Name: info.Name}
		origin = t.decodeOrigin(request.Header[wire.HeaderOrigin])
	}
	message := naming.APIMessage{Actor: p.Process, Verb: p.Verb, Detail: p.Detail, Object: t.inCluster(object), Origin: *origin}
	test, point := t.tracker.Assign(message)
	if test == nil {
		return engine.Fault{}
	}
	s := recordOf(test)
	o := &Operation{Point: engine.Point(point), Step: p, Object: object, Origin: origin, Raised: t.environment.engine.Elapsed()}
	s.Operations = append(s.Operations, o)
	t.chooseFault(s, o)
	t.pending[p] = o
	if t.KeepsTrace {
		s.Trace = t.environment.engine.Trace()
		o.Cluster = s.Trace
	}
	return o.Fault
}

func (t *tap) inCluster(ref engine.Ref) naming.ClusterObject {
	cluster := strconv.Itoa(t.environment.number)
	return naming.ClusterObject{Cluster: cluster, Kind: ref.Kind, Namespace: ref.Namespace, Name: ref.Name}
}

func (t *tap) committed(c engine.Change) {
	t.changes = append(t.changes, c)
	// Commits arrive in order, so the tracker needs no UIDs.
	if c.Type == engine.Deleted {
		t.tracker.Deleted(t.inCluster(c.Ref), "")
	} else if c.Type == engine.Added {
		t.created(t.inCluster(c.Ref))
	}
	if t.KeepsTrace {
		t.environment.engine.Committed(c)
	}
}

// created gives a new object to the test whose request the server is executing.
func (t *tap) created(object naming.ClusterObject) {
	origin := t.decodeOrigin(t.environment.server.origin)
	if test := t.tracker.Owner(naming.APIMessage{Object: object, Origin: *origin}); test != nil {
		t.tracker.Created(test, object, "")
	}
}

// executed implements engine.Config.Observe.
func (t *tap) executed(step *engine.Step) {
	if t.dropsBodies && step.Exchange != nil && !step.Failed() {
		step.Exchange.Body = nil
		step.Exchange.Answer = nil
	}
	if o := t.pending[step.Point]; o != nil {
		delete(t.pending, step.Point)
		o.At = step.At
		o.Worker = step.Worker
		o.Status = step.Status()
		o.Version = step.Version
		o.Changes = t.changes
		t.storms.observe(o)
		if step.Exchange != nil {
			for _, f := range o.Stack {
				step.Exchange.Callers = append(step.Exchange.Callers, f.String()+" "+f.Function)
			}
		}
	}
	t.changes = nil
}
