package search

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/racestest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A model stands in for a test binary. Its specs compute the times of their operations, so a run takes microseconds.
type model struct {
	*suite.BuiltSuite
	t     *testing.T
	specs []modelSpec
	// source holds the lines of the only file.
	source []string
	// failsFast ends a run at its first failure, as a crash does.
	failsFast bool

	mu sync.Mutex
	// rounds holds the runs that no schedule has decided, without the reference run.
	rounds []*suite.SuiteResult
}

type modelSpec struct {
	name string
	body func(*play)
}

func newModel(t *testing.T, specs ...modelSpec) *model {
	dir := t.TempDir()
	m := &model{t: t, specs: specs, BuiltSuite: &suite.BuiltSuite{Options: suite.Options{Seed: 1}, Dir: dir, Module: suite.Module{Dir: dir}}}
	for _, s := range specs {
		m.source = append(m.source, s.name)
	}
	return m.withLinesOnTop("createOrder", "createSecret", "createService", "tryService", "expectSecret", "expectService", "expectCalls")
}

func (m *model) withLinesOnTop(lines ...string) *model {
	m.source = append(lines, m.source...)
	if err := os.WriteFile(filepath.Join(m.Dir, "model.go"), []byte(strings.Join(m.source, "\n")), 0o600); err != nil {
		m.t.Fatal(err)
	}
	return m
}

func (m *model) search(o Options) *races.SuiteReport {
	m.t.Helper()
	if o.Jobs = max(o.Jobs, 1); o.Run == nil {
		o.Run = m.run
	}
	reports, err := Run(m.t.Context(), []*suite.BuiltSuite{m.BuiltSuite}, o)
	if err != nil {
		m.t.Fatal(err)
	}
	return reports[0]
}

// ampleBudget covers all places of a model, and leaves rounds for random faults.
const ampleBudget = 100

func (m *model) onlyRace() *races.Race {
	m.t.Helper()
	r := m.search(Options{Budget: ampleBudget})
	if len(r.Races) != 1 {
		m.t.Fatalf("want one race, got %+v", r)
	}
	return r.Races[0]
}

func (m *model) run(_ context.Context, c suite.Invocation) (*suite.SuiteResult, error) {
	r, specs := &suite.SuiteResult{Elapsed: time.Second}, slices.Clone(m.specs)
	if c.Seed != m.Seed {
		rand.New(rand.NewPCG(c.Seed, 0)).Shuffle(len(specs), func(i, k int) { specs[i], specs[k] = specs[k], specs[i] })
	}
	for _, s := range specs {
		r.Order = append(r.Order, []string{s.name})
	}
	if only := c.Plan.Tests; only != nil {
		specs = slices.DeleteFunc(specs, func(s modelSpec) bool { return !slices.Contains(only, s.name) })
		slices.SortFunc(specs, func(a, b modelSpec) int { return slices.Index(only, a.name) - slices.Index(only, b.name) })
	}
	for _, s := range specs {
		p := &play{model: m, plan: c.Plan, hasPods: c.HasWorkingCluster, earlier: r, counts: map[engine.Point]int{},
			TestRun: &suite.TestRun{Test: wire.Test{Kind: wire.Spec, Name: s.name}, State: wire.Passed, Start: r.Elapsed, End: r.Elapsed}}
		s.body(p)
		p.finish()
		if r.Tests, r.Elapsed = append(r.Tests, p.TestRun), p.End+time.Millisecond; p.Failure != nil {
			if r.ExitCode = 1; m.failsFast {
				break
			}
		}
	}
	if c.Plan.Until == "" && c.Plan.Rules != nil {
		m.mu.Lock()
		defer m.mu.Unlock()
		m.rounds = append(m.rounds, r)
	}
	return r, nil
}

// A play is one run of a modelSpec. Its End is the clock of the test.
type play struct {
	*suite.TestRun
	model   *model
	plan    *suite.FaultPlan
	earlier *suite.SuiteResult
	counts  map[engine.Point]int
	hasPods bool
}

// stack returns the frames of a function with one line. The spec calls the functions of the test.
func (p *play) stack(actor, function string) []wire.StackLine {
	all := []wire.StackLine{{File: "model.go", Line: slices.Index(p.model.source, function) + 1, Function: function}}
	if actor == wire.ActorTest {
		all = append(all, wire.StackLine{File: "model.go", Line: slices.Index(p.model.source, p.Name) + 1, Function: "init.func1"})
	}
	return all
}

// request makes a request that takes a millisecond, and returns the time of its reply too.
func (p *play) request(actor, verb, kind, function string, raised time.Duration) (*suite.Operation, time.Duration) {
	o := &suite.Operation{
		Point: engine.Point{Process: actor, Verb: verb, Kind: kind}, Object: engine.Ref{Kind: kind, Name: "web"}, Raised: raised, Status: http.StatusOK,
		Origin: &wire.Origin{Actor: actor, Reconciles: actor == wire.ActorController, Stack: p.stack(actor, function)},
	}
	p.counts[o.Point]++
	o.Point.N = p.counts[o.Point]
	if i := slices.IndexFunc(p.plan.Faults[p.Name], func(f engine.Fault) bool { return f.Point == o.Point.String() }); i >= 0 {
		o.Fault = p.plan.Faults[p.Name][i]
	} else if rule := p.plan.Rules[p.Name]; rule != nil {
		o.Fault = rule(o)
	}
	if o.Fault != (engine.Fault{}) {
		o.Fault.Point = o.Point.String()
		p.Faults = append(p.Faults, o.Fault)
	}
	if suite.IsError(o.Fault) {
		o.Status = http.StatusInternalServerError
	} else if o.IsWrite() {
		o.Changes = []engine.Change{{Type: engine.Added, Ref: o.Object, After: racestest.ModelObject{Object: o.Object, Value: "value"}}}
	}
	o.At, p.Operations = raised+time.Millisecond+o.Fault.Delay, append(p.Operations, o)
	return o, raised + time.Millisecond + o.Fault.Lasts()
}

// order makes the test's write, and returns when the controller learns of it.
func (p *play) order() time.Duration {
	o, reply := p.request(wire.ActorTest, "create", "Order", "createOrder", p.End)
	p.End = reply
	return o.At
}

// ensure makes a controller create an object, with the retries of a work queue.
func (p *play) ensure(kind string, from time.Duration) (o *suite.Operation, reply time.Duration) {
	for backOff := 5 * time.Millisecond; ; backOff *= 2 {
		if o, reply = p.request(wire.ActorController, "create", kind, "create"+kind, from); o.Status == http.StatusOK {
			return o, reply
		}
		from = reply + backOff
	}
}

const modelInterval = 100 * time.Millisecond

// expect polls until a write has taken effect. With a limit of 0 it reads once.
func (p *play) expect(write *suite.Operation, limit time.Duration) {
	if limit > 0 {
		p.Waits = wire.Waits{ShortestLimit: limit, LongestInterval: modelInterval}
	}
	function := "expect" + write.Object.Kind
	for deadline := p.End + limit; p.Failure == nil; {
		var read *suite.Operation
		if read, p.End = p.request(wire.ActorTest, "get", write.Object.Kind, function, p.End+modelInterval); write.Status == http.StatusOK && write.At <= read.At {
			return
		}
		if read.Status = http.StatusNotFound; p.End >= deadline {
			p.fail(function)
		}
	}
}

func (p *play) fail(function string) {
	if stack := p.stack(wire.ActorTest, function); p.Failure == nil {
		p.State, p.Failure = wire.Failed, &wire.FailedAssertion{Message: function + " fails", Place: stack[1], Stack: stack}
	}
}

// finish removes what would happen after the end of the test.
func (p *play) finish() {
	p.Operations = slices.DeleteFunc(p.Operations, func(o *suite.Operation) bool { return o.Raised > p.End })
	slices.SortStableFunc(p.Operations, func(a, b *suite.Operation) int { return int(a.Raised - b.Raised) })
	for _, o := range p.Operations {
		if o.At > p.End {
			o.At, o.Status, o.Changes = 0, 0, nil
		}
	}
}

// awaits returns a spec that gives a correct controller some time for an object.
func awaits(kind string, limit time.Duration) func(*play) {
	return func(p *play) {
		write, _ := p.ensure(kind, p.order())
		p.expect(write, limit)
	}
}

var soundSpec, hastySpec = awaits("Secret", 5*time.Second), awaits("Secret", 0)

func swallowingController(p *play) {
	write, reply := p.request(wire.ActorController, "create", "Service", "tryService", p.order())
	if write.Status != http.StatusOK && p.plan.ResyncAt > reply {
		write, _ = p.ensure("Service", p.plan.ResyncAt)
	}
	p.expect(write, 5*time.Second)
}

func countingSpec(p *play) {
	write, _ := p.ensure("Service", p.order())
	if p.expect(write, 5*time.Second); write.Point.N > 1 {
		p.fail("expectCalls")
	}
}

func brokenSpec(p *play) {
	p.order()
	p.fail("expectCalls")
}

// failsAfter returns a spec that fails if another has run before it.
func failsAfter(other string) func(*play) {
	return func(p *play) {
		if p.order(); p.earlier.Test(other) != nil {
			p.fail("expectCalls")
		}
	}
}

// schedules describes the order and the faults of each round so far.
func (m *model) schedules() (all []string) {
	for _, r := range m.rounds {
		text := ""
		for _, t := range r.Tests {
			text += fmt.Sprintln(t.Name, t.Faults)
		}
		all = append(all, text)
	}
	slices.Sort(all)
	return all
}
