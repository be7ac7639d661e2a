package looptest

import (
	"fmt"
	"hash/fnv"
	"net/http"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// A ScriptedRun builds the result of a case. Each step takes a millisecond, and gets the fault that the case's schedule has for it.
type ScriptedRun struct {
	Case loop.Case
	// Inputs are those that the world had when the case was loaded.
	Inputs string
	// Result is the result so far. A script sets or replaces whatever has no method.
	Result loop.CaseResult

	now     time.Duration
	version uint64
	objects map[engine.Ref]engine.Revision
	// counts holds the occurrences of each name of a decision point.
	counts map[string]int
}

func newRun(c loop.Case, s *run.LoadedScenario, inputs string) *ScriptedRun {
	r := &ScriptedRun{Case: c, Inputs: inputs, objects: map[engine.Ref]engine.Revision{}, counts: map[string]int{}}
	r.Result.Result = &run.Result{Scenario: s, Seed: c.Seed, Trace: &engine.Trace{}}
	for _, f := range c.Schedule {
		r.Result.Unapplied = append(r.Result.Unapplied, f.Point)
	}
	return r
}

// finish sets the end and the hash of the trace.
func (r *ScriptedRun) finish() loop.CaseResult {
	trace, hash := r.Result.Trace, fnv.New64a()
	for i := range trace.Steps {
		hash.Write(fmt.Append(trace.Steps[i].Identity(nil), trace.Steps[i].At))
	}
	trace.End, trace.Hash = r.now, hash.Sum64()
	return r.Result
}

// WaitUntil advances the run's clock, unless that time has passed. The run ends at the time that its clock shows last.
func (r *ScriptedRun) WaitUntil(at time.Duration) { r.now = max(r.now, at) }

// step adds a step, and returns it with the effect of its fault, which may be nil.
func (r *ScriptedRun) step(p engine.Point, outcome string) (*engine.Step, engine.Effect) {
	r.counts[p.Name()]++
	p.N = r.counts[p.Name()]
	var f engine.Fault
	if i := slices.IndexFunc(r.Case.Schedule, func(f engine.Fault) bool { return f.Point == p.String() }); i >= 0 {
		f = r.Case.Schedule[i]
		r.Result.Unapplied = slices.DeleteFunc(r.Result.Unapplied, func(point string) bool { return point == f.Point })
	}
	trace := r.Result.Trace
	trace.Steps = append(trace.Steps, engine.Step{Point: p, Raised: r.now, At: r.now + f.Delay, Outcome: outcome})
	r.now += f.Delay + time.Millisecond
	return &trace.Steps[len(trace.Steps)-1], f.Effect
}

func pointOf(process, verb string, ref engine.Ref) engine.Point {
	return engine.Point{Process: process, Verb: verb, Kind: ref.Kind, Object: ref.Key()}
}

// Get adds a read, and returns the content of the object, or nil. No fault fails a read.
func (r *ScriptedRun) Get(process string, ref engine.Ref) map[string]any {
	step, _ := r.step(pointOf(process, "get", ref), "200")
	if r.objects[ref] == nil {
		step.Outcome = "404 NotFound"
	}
	return r.Content(ref)
}

// Content returns the content of an object, or nil, without a step.
func (r *ScriptedRun) Content(ref engine.Ref) map[string]any {
	if o := r.objects[ref]; o != nil {
		return o.Content()
	}
	return nil
}

// Write adds a request that gives an object some content, or that deletes the object if the content is nil. Only a
// fault.Status fails the request, and Write then returns false. The step has its callers if the case asks for stacks.
func (r *ScriptedRun) Write(process, verb string, ref engine.Ref, content map[string]any, callers ...string) (ok bool) {
	step, effect := r.step(pointOf(process, verb, ref), "200")
	if r.Case.Stacks {
		step.Exchange = &engine.Exchange{Callers: callers}
	}
	if status, fails := effect.(fault.Status); fails {
		step.Outcome = fmt.Sprint(int(status), " ", http.StatusText(int(status)))
		return false
	}
	r.version++
	change := engine.Change{Type: engine.Modified, Ref: ref, Before: r.objects[ref]}
	if content != nil {
		change.After = &revision{ref, r.version, content}
	}
	switch {
	case change.After == nil:
		change.Type = engine.Deleted
	case change.Before == nil:
		change.Type = engine.Added
	}
	step.Version, step.Changes, r.objects[ref] = r.version, []engine.Change{change}, change.After
	return true
}

// Deliver adds a watch event for an object that exists, and returns how late a fault has made the event. eventType is
// engine.Added or engine.Modified.
func (r *ScriptedRun) Deliver(process, eventType string, ref engine.Ref) (late time.Duration) {
	p := pointOf(process, engine.VerbDeliver, ref)
	p.Detail = eventType
	step, _ := r.step(p, engine.OutcomeDelivered)
	step.Revision, step.Version = r.objects[ref], r.objects[ref].Version()
	return step.At - step.Raised
}

// LogError adds an error to the log of a process.
func (r *ScriptedRun) LogError(process, text string) {
	trace := r.Result.Trace
	trace.Notes = append(trace.Notes, engine.Note{At: r.now, Process: process, Source: protocol.SourceLog, Op: "error", Text: text, After: len(trace.Steps)})
}

// Check adds the result of a check.
func (r *ScriptedRun) Check(name string, ok bool) {
	r.Result.Checks = append(r.Result.Checks, check.Result{Name: name, OK: ok, At: r.now, Message: "the scripted check " + name})
}

// Judge adds the check of an oracle, which has the oracle's name. Any difference makes the check a violation.
func (r *ScriptedRun) Judge(oracle string, differences ...state.Difference) {
	if r.Check(oracle, len(differences) == 0); len(differences) > 0 {
		r.Result.Violations = append(r.Result.Violations, run.OracleFailure{Check: oracle, Oracle: oracle, Differences: differences})
	}
}

// A revision implements engine.Revision.
type revision struct {
	ref     engine.Ref
	version uint64
	content map[string]any
}

func (r *revision) Ref() engine.Ref         { return r.ref }
func (r *revision) Version() uint64         { return r.version }
func (r *revision) Content() map[string]any { return r.content }
