package recorder

import (
	"strconv"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/naming"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A ClusterTap connects the engine of one environment to the recorder.
type ClusterTap struct {
	*RunRecorder
	// cluster counts the environments of the run, from 0.
	cluster int
	server  RequestSource
	engine  *engine.Engine
	shown   shownTrace
	// pending holds the operations that the engine has not executed, by their points in that engine.
	pending map[engine.Point]*suite.Operation
	// changes are those of the step in progress.
	changes []engine.Change
	// writer is the wire.HeaderOrigin of the request that has made them.
	writer string
}

// A RequestSource is an API server that knows which request is in progress.
type RequestSource interface {
	// Described describes the request that the engine is about to raise.
	Described() engine.RequestInfo
	// Origin returns the wire.HeaderOrigin of the request that is being served, or "".
	Origin() string
	// Version returns the resourceVersion of the last write, and SkipVersions gives the next write the version next.
	Version() uint64
	SkipVersions(next uint64)
}

// NewTap returns the tap of one environment. It works once it has an engine: see Attach.
func (r *RunRecorder) NewTap(cluster int, server RequestSource) *ClusterTap {
	return &ClusterTap{RunRecorder: r, cluster: cluster, server: server, pending: map[engine.Point]*suite.Operation{}}
}

// Attach gives the tap the engine whose configuration calls Inject and Executed.
func (t *ClusterTap) Attach(e *engine.Engine) { t.engine = e }

// EndTurn discards the steps of the last turn, unless FaultPlan.Shown selects a test that has run in it. See shownTrace.
func (t *ClusterTap) EndTurn() {
	if t.Shown != nil {
		t.shown.endTurn(t.engine.Trace(), t.shownLeft > 0)
	}
}

// Inject implements engine.Config.Inject. Only the operations of a test get a fault: see package naming.
func (t *ClusterTap) Inject(p engine.Point, request *engine.Request) engine.Fault {
	t.countOperation()
	if request == nil && p.Verb != engine.VerbDeliver {
		return engine.Fault{}
	}
	object := engine.ParseKey(p.Kind, p.Object)
	origin := t.DecodeOrigin("")
	if request != nil {
		info := t.server.Described()
		object = engine.Ref{Kind: p.Kind, Namespace: info.Namespace, Name: info.Name}
		origin = t.DecodeOrigin(request.Header[wire.HeaderOrigin])
	}
	message := naming.APIMessage{Actor: p.Process, Verb: p.Verb, Detail: p.Detail, Object: t.inCluster(object), Origin: *origin}
	if t.KeepsPathRequests && p.Kind == "" {
		t.keepPathRequest(p, message, origin)
	}
	test, point := t.tracker.Assign(message)
	if test == nil {
		return engine.Fault{}
	}
	s := recordOf(test)
	o := &suite.Operation{Point: engine.Point(point), Step: p, Object: object, Origin: origin, Raised: t.engine.Elapsed()}
	s.Operations = append(s.Operations, o)
	t.chooseFault(s, o)
	t.gainDigit(s, o)
	t.pending[p] = o
	if t.KeepsTrace {
		s.Trace = t.engine.Trace()
		o.Cluster = s.Trace
	}
	return o.Fault
}

// keepPathRequest adds a request for no resource to its test, unless envtest itself or a fake sends it.
func (t *ClusterTap) keepPathRequest(p engine.Point, message naming.APIMessage, origin *wire.Origin) {
	s := recordOf(t.tracker.Owner(message))
	bySuite := p.Process == wire.ActorTest || p.Process == wire.ActorController
	if s == nil || !bySuite || origin.SetUp {
		return
	}
	o := &suite.Operation{Point: p, Step: p, Cluster: t.engine.Trace(), Origin: origin, Raised: t.engine.Elapsed()}
	s.PathRequests = append(s.PathRequests, o)
	t.pending[p] = o
	if s.Trace == nil && o.ByTest() {
		s.Trace = o.Cluster
	}
}

func (t *ClusterTap) inCluster(ref engine.Ref) naming.ClusterObject {
	cluster := strconv.Itoa(t.cluster)
	return naming.ClusterObject{Cluster: cluster, Kind: ref.Kind, Namespace: ref.Namespace, Name: ref.Name}
}

// Committed takes a write of the API server.
func (t *ClusterTap) Committed(c engine.Change) {
	t.changes = append(t.changes, c)
	t.writer = t.server.Origin()
	// Commits arrive in order, so the tracker needs no UIDs.
	if c.Type == engine.Deleted {
		t.tracker.Deleted(t.inCluster(c.Ref), "")
	} else if c.Type == engine.Added {
		t.created(t.inCluster(c.Ref))
	}
	if t.KeepsTrace {
		t.engine.Committed(c)
	}
}

// created gives a new object to the test whose request the server is executing.
func (t *ClusterTap) created(object naming.ClusterObject) {
	origin := t.DecodeOrigin(t.server.Origin())
	if test := t.tracker.Owner(naming.APIMessage{Object: object, Origin: *origin}); test != nil {
		t.tracker.Created(test, object, "")
	}
}

// Executed implements engine.Config.Observe.
func (t *ClusterTap) Executed(step *engine.Step) {
	if t.DropsBodies && step.Exchange != nil && !step.Failed() {
		step.Exchange.Body = nil
		step.Exchange.Answer = nil
	}
	t.reportWrites(step)
	if o := t.pending[step.Point]; o != nil {
		delete(t.pending, step.Point)
		o.At = step.At
		o.Worker = step.Worker
		o.Status = step.Status()
		o.Version = step.Version
		o.Changes = t.changes
		t.retries.observe(o)
		addCallers(step, o.Stack)
	} else if len(t.changes) > 0 && step.Exchange != nil { // a write outside the tests, as in the suite's set-up
		addCallers(step, t.DecodeOrigin(t.writer).Stack)
	}
	t.changes = nil
}

func addCallers(step *engine.Step, stack []wire.StackLine) {
	if step.Exchange == nil {
		return
	}
	for _, f := range stack {
		step.Exchange.Callers = append(step.Exchange.Callers, f.String()+" "+f.Function)
	}
}
