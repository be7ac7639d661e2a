package probes

import (
	"fmt"
	"maps"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

var (
	site    = engine.Ref{Kind: "Site", Namespace: "web", Name: "shop"}
	secret  = engine.Ref{Kind: "Secret", Namespace: "web", Name: "tls"}
	service = engine.Ref{Kind: "Service", Namespace: "web", Name: "shop"}
	config  = engine.Ref{Kind: "ConfigMap", Namespace: "web", Name: "theme"}
)

// The recorded controller reads at one line, and writes at another.
const (
	lineOfRead  = 10
	lineOfWrite = 20
)

// fields are the top-level fields of an object. The names in metadataFields belong to its metadata.
type fields map[string]any

var metadataFields = []string{"uid", "finalizers", "deletionTimestamp", "ownerReferences", "labels"}

type revision struct {
	ref     engine.Ref
	version uint64
	fields  fields
}

func (r *revision) Ref() engine.Ref { return r.ref }
func (r *revision) Version() uint64 { return r.version }

func (r *revision) Content() map[string]any {
	content := maps.Clone(r.fields)
	metadata := map[string]any{}
	for _, name := range metadataFields {
		metadata[name] = content[name]
		delete(content, name)
	}
	content["metadata"] = metadata
	return content
}

// A record writes down a run with one controller, whose only key is that of site. The test acts unless a method says otherwise.
type record struct {
	suite.SuiteResult
	test    *suite.TestRun
	now     time.Duration
	actor   string
	worker  string
	file    string
	objects map[engine.Ref]*revision
	version uint64
}

func newRecord() *record {
	r := &record{actor: wire.ActorTest, file: "site.go", objects: map[engine.Ref]*revision{}}
	r.Probe = &suite.ProbeRun{}
	r.begin("TestSite")
	return r
}

// begin starts a test that passes.
func (r *record) begin(name string) {
	r.test = &suite.TestRun{Test: wire.Test{Kind: wire.GoTest, Name: name}, State: wire.Passed, Start: r.now}
	r.Tests = append(r.Tests, r.test)
}

func (r *record) tick() time.Duration {
	r.now += 20 * time.Millisecond
	return r.now
}

func (r *record) operation(verb string, ref engine.Ref, line int) *suite.Operation {
	o := &suite.Operation{Object: ref, Worker: r.worker, At: r.tick()}
	o.Point = engine.Point{Process: r.actor, Verb: verb, Object: ref.Kind, N: len(r.test.Operations) + 1}
	o.Origin = &wire.Origin{Actor: r.actor, Stack: []wire.StackLine{{File: r.file, Line: line}}}
	r.test.Operations = append(r.test.Operations, o)
	return o
}

func (r *record) read(ref engine.Ref) { r.operation(suite.VerbRead, ref, lineOfRead) }

// write creates an object or changes some of its fields. With nil, it removes the object.
func (r *record) write(ref engine.Ref, changed fields) {
	r.version++
	before := r.objects[ref]
	after := &revision{ref: ref, version: r.version, fields: fields{"uid": fmt.Sprint("uid-", r.version)}}
	change := engine.Change{Type: engine.Added, Ref: ref, After: after}
	verb := "create"
	if before != nil {
		after.fields = maps.Clone(before.fields)
		change = engine.Change{Type: engine.Modified, Ref: ref, Before: before, After: after}
		verb = "update"
	}
	maps.Copy(after.fields, changed)
	r.objects[ref] = after
	if changed == nil {
		change = engine.Change{Type: engine.Deleted, Ref: ref, Before: before}
		verb = "delete"
		delete(r.objects, ref)
	}
	o := r.operation(verb, ref, lineOfWrite)
	o.Changes = []engine.Change{change}
	r.Probe.Writes = append(r.Probe.Writes, suite.RecordedWrite{Change: change, At: o.At, Actor: r.actor, Worker: r.worker, Stack: o.Stack})
}

func (r *record) ownedBy(owner engine.Ref) fields {
	return fields{"ownerReferences": []any{map[string]any{"uid": r.objects[owner].fields["uid"]}}}
}

func (r *record) queue(op string, delay time.Duration) suite.QueueOperation {
	o := suite.QueueOperation{At: r.tick(), Queue: "sites", Op: op, Key: "web/shop", Delay: delay}
	r.Probe.Queues = append(r.Probe.Queues, o)
	return o
}

// reconcile reads site, and then does some more things.
func (r *record) reconcile(more ...func()) {
	actor := r.actor
	r.queue(protocol.QueueAdd, 0)
	r.actor = wire.ActorController
	r.worker = r.queue(protocol.QueueGet, 0).Worker()
	r.read(site)
	for _, do := range more {
		do()
	}
	r.queue(protocol.QueueDone, 0)
	r.actor = actor
	r.worker = ""
}

// wake records a watch event of an object that enqueues the key, and the reconcile that follows.
func (r *record) wake(ref engine.Ref) {
	event := r.operation(engine.VerbDeliver, ref, 0)
	r.Probe.Queues = append(r.Probe.Queues, suite.QueueOperation{At: event.At, Queue: "sites", Op: protocol.QueueAdd, Key: "web/shop"})
	r.reconcile()
}

func (r *record) reads(ref engine.Ref) func() { return func() { r.read(ref) } }

func (r *record) writes(ref engine.Ref, changed fields) func() {
	return func() { r.write(ref, changed) }
}

func (r *record) reconciles(more ...func()) func() { return func() { r.reconcile(more...) } }

// step records a step of the probe, which lasts a minute.
func (r *record) step(step wire.ProbeStep, target engine.Ref, during ...func()) {
	start := r.tick()
	r.actor = wire.ProbeProcess
	for _, do := range during {
		do()
	}
	r.now += time.Minute
	r.Probe.Steps = append(r.Probe.Steps, suite.ProbeStepRun{Step: step, Start: start, End: r.now, Target: target})
}

func (r *record) deleteTarget(ref engine.Ref) { r.step(wire.StepDelete, ref, r.writes(ref, nil)) }

// check enqueues the key twice. first and second are what the two reconciles do.
func (r *record) check(first, second []func()) {
	r.step(wire.StepEnqueue, engine.Ref{}, r.reconciles(first...))
	r.step(wire.StepSettle, engine.Ref{})
	r.step(wire.StepEnqueueAgain, engine.Ref{}, r.reconciles(second...))
	r.step(wire.StepSettle, engine.Ref{})
}

func all(steps ...func()) []func() { return steps }
