package races

import (
	"context"
	"net/http"
	"os"
	"slices"
	"testing"
	"testing/fstest"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/nearby"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// slotOf returns where the map loop in a function starts, if chance has drawn some slot.
func (p *play) slotOf(function string, drawn uint64) uint64 {
	loop := wire.MapLoop{Line: p.stack(wire.ActorController, function)[0]}
	order := p.plan.MapOrder
	if order == nil || !order.All && !slices.Contains(order.Loops, loop) {
		return drawn
	}
	p.earlier.MapLoops = append(p.earlier.MapLoops, loop)
	return order.Slot
}

func TestAMapLoopIsTheCauseOnlyIfItsOrderSuffices(t *testing.T) {
	search := func(needsGoroutines bool) *Race {
		return newModel(t, modelSpec{"renders", func(p *play) {
			p.order()
			drawn := min(p.plan.Goroutines, 1)
			p.slotOf("createSecret", drawn)
			slot := p.slotOf("createService", drawn)
			p.slotOf("tryService", drawn)
			if slot == 1 && (!needsGoroutines || p.plan.Goroutines != 0) {
				p.fail("expectCalls")
			}
		}}).onlyRace()
	}
	byOrder := search(false)
	expectEqual(t, "cause", byOrder.Cause.Function, "createService")
	expectEqual(t, "class", byOrder.ClassText(), "bug of the code")
	expectEqual(t, "culprits", byOrder.Culprits, []string{"map loop at model.go:3"})
	byGoroutines := search(true)
	expectEqual(t, "culprits of a race of goroutines", byGoroutines.Culprits, nil)
	expectEqual(t, "ID, whatever the cause", byOrder.ID, byGoroutines.ID)
}

// conflict makes the test fail at its last write.
func (p *play) conflict() {
	write := last(p.Operations, isTestWrite)
	write.Status = http.StatusConflict
	write.Changes = nil
	p.fail("createOrder")
}

func TestAnInterruptLeavesAMapLoopUnfinished(t *testing.T) {
	m := newModel(t, modelSpec{"renders", func(p *play) {
		p.order()
		if p.slotOf("createService", min(p.plan.Goroutines, 1)) == 1 {
			p.fail("expectCalls")
		}
	}})
	ctx, interrupt := m.interrupted(0)
	untilMapOrder := func(ctx context.Context, c suite.Invocation) (*suite.SuiteResult, error) {
		if c.Plan.MapOrder != nil {
			return interrupt(ctx, c)
		}
		return m.run(ctx, c)
	}
	reports, _ := Search(ctx, []*BuiltSuite{m.BuiltSuite}, Options{Jobs: 1, Budget: ampleBudget, Run: untilMapOrder})
	found := reports[0].Races
	if len(found) != 1 || !found[0].IsUnfinished {
		t.Fatalf("want one unfinished race, got %+v", reports[0])
	}
	expectEqual(t, "class", m.finished(found[0]).Class, ControllerBug)
}

func TestALeftoverIsTheCauseOnlyIfTheTestMeetsIt(t *testing.T) {
	untidy := modelSpec{"untidy", func(p *play) { p.order() }}
	m := newModel(t, modelSpec{"victim", func(p *play) {
		p.order()
		if p.earlier.Test("untidy") != nil {
			p.conflict()
		}
	}}, untidy)
	race := m.onlyRace()
	expectEqual(t, "line of the cause", m.source[race.Cause.Line-1], "untidy")
	expectEqual(t, "test of the first side", race.Sides[0].Test, "untidy")
	expectEqual(t, "number of culprits", len(race.Culprits), 2)
	other := newModel(t, modelSpec{"victim", failsAfter("untidy")}, untidy).onlyRace()
	expectEqual(t, "culprits of other shared state", other.Culprits, nil)
}

func TestATerminatingLeftoverMisleadsASetUp(t *testing.T) {
	device := engine.Ref{Kind: "Device", Name: "shared"}
	origin := &wire.Origin{Actor: wire.ActorTest}
	get := &suite.Operation{Point: engine.Point{Verb: "get"}, Object: device, Origin: origin, Status: http.StatusOK}
	poll := &suite.Operation{Point: engine.Point{Verb: "get"}, Object: engine.Ref{Kind: "DNS"}, Origin: origin, Status: http.StatusOK}
	failing := &suite.TestRun{Operations: []*suite.Operation{get, poll}, Failure: &wire.FailedAssertion{}}
	for _, isTerminating := range []bool{false, true} {
		_, meeting := harmfulLeftover(failing, []leftover{{object: device, isTerminating: isTerminating}})
		expectEqual(t, "the get is blamed", meeting == get, isTerminating)
	}
}

func TestAConflictNeedsNoControlRun(t *testing.T) {
	m := newModel(t, modelSpec{"updates", func(p *play) {
		p.order()
		if len(p.Faults) > 0 {
			p.conflict()
		}
	}})
	finished := m.onlyRace()
	err := (&loop.Loop{Jobs: 1}).Do(t.Context(), func(task *loop.T) {
		s := newSearch(m.BuiltSuite, Options{Run: m.run})
		a := s.analysisOf(task, finished.Schedule, s.runner.One(task, m.Case(finished.Schedule.Seed, finished.Schedule.Plan())))
		s.options.Run = func(context.Context, suite.Invocation) (*suite.SuiteResult, error) {
			return &suite.SuiteResult{Ending: suite.Interrupted}, nil
		}
		race := a.race(verdictSoFar(a))
		expectEqual(t, "unfinished", race.IsUnfinished, true)
		expectEqual(t, "class", race.Class, TestRace)
		expectEqual(t, "cause", race.Cause.Function, "createOrder")
		expectEqual(t, "ID", race.ID, finished.ID)
	})
	if err != nil {
		t.Fatal(err)
	}
}

func TestOnlyAnErrorThatLastsIsDecisive(t *testing.T) {
	const worker = "backup default/nightly"
	returning := func(texts ...string) *suite.TestRun {
		run := &suite.TestRun{}
		for i, text := range texts {
			run.Errors = append(run.Errors, suite.ReconcileError{Worker: worker, Text: text, At: time.Duration(i+1) * time.Second})
		}
		return run
	}
	stuck := returning("refused", "gone", "gone", "gone")
	recovered := returning("gone", "gone", "gone")
	recovered.Operations = []*suite.Operation{{Worker: worker, Raised: time.Minute}}
	outage := returning("refused", "refused", "refused")
	outage.Operations = []*suite.Operation{{Worker: worker, At: 2500 * time.Millisecond, Fault: refusal}}
	for name, c := range map[string]struct {
		failing, passing *suite.TestRun
		want             string
	}{
		"stuck":                    {stuck, returning(), "gone"},
		"a passing run recovers":   {stuck, recovered, "gone"},
		"a passing run has it too": {stuck, returning("gone"), ""},
		"recovered":                {recovered, returning(), ""},
		"injected":                 {outage, returning(), ""},
		"changing":                 {returning("gone", "gone", "busy"), returning(), ""},
	} {
		e, _ := decisiveError(c.failing, c.passing)
		expectEqual(t, name, e.Text, c.want)
	}
}

func moduleWith(t *testing.T, files map[string]string) suite.Module {
	tree := fstest.MapFS{}
	for name, text := range files {
		tree[name] = &fstest.MapFile{Data: []byte(text)}
	}
	dir := t.TempDir()
	if err := os.CopyFS(dir, tree); err != nil {
		t.Fatal(err)
	}
	return suite.Module{Dir: dir}
}

func TestAnErrorHasItsInnermostLineInTheReconciler(t *testing.T) {
	m := moduleWith(t, map[string]string{
		"controller/backup.go": `package controller
func finalize() error { return fmt.Errorf("cannot finalize the backup: %w", remove()) }
func remove() error { return fmt.Errorf("cannot ensure that the snapshot is removed: %s/%s@%s: %w", pool, image, name, err) }`,
		"fake/storage.go": `package fake
func Remove() error { return fmt.Errorf("the volume lacks this snapshot: %s", name) }`,
	})
	files := []string{"controller/backup.go"}
	const chain = "cannot finalize the backup: cannot ensure that the snapshot is removed: pool/12@nightly: the volume lacks this snapshot: nightly"
	expectEqual(t, "line", lineOfError(m, chain, files), wire.StackLine{File: files[0], Line: 3, Function: "remove"})
	expectEqual(t, "line of a library's error", lineOfError(m, "connection refused", files), wire.StackLine{})
}

func TestADataRaceNamesItsVariable(t *testing.T) {
	s := &BuiltSuite{Module: moduleWith(t, map[string]string{"cache.go": `package cache
import "example.com/store"
type Cache[T any] struct{ items map[string]T; hits int }
func (c *Cache[T]) Put(v T) { c.items["a"] = v }
func (c *Cache[T]) Drop() { delete(c.items, "a") }
func (c *Cache[T]) Size() int { return len(c.items) + c.hits }
func (c *Cache[T]) Hit() { c.hits++ }
func (c *Cache[T]) Reset() { c.items, c.hits = nil, 0 }
func one() { err := store.Open(); store.Go(func() { err = store.Open() }) }
func two() { err := store.Open(); store.Go(func() { err = store.Open() }) }`})}
	access := func(kind wire.AccessKind, number int) wire.MemoryAccess {
		line := wire.StackLine{File: "cache.go", Line: number}
		return wire.MemoryAccess{Kind: kind, Site: line, Stack: []wire.StackLine{line}}
	}
	for lines, want := range map[[2]int][]string{
		{4, 6}:   {"variable items at cache.go:3"},
		{5, 6}:   {"variable items at cache.go:3"},
		{7, 6}:   {"variable hits at cache.go:3"},
		{8, 6}:   nil,
		{9, 9}:   {"variable err at cache.go:9"},
		{10, 10}: {"variable err at cache.go:10"},
	} {
		race := &wire.DataRace{Accesses: [2]wire.MemoryAccess{access(wire.AccessWrite, lines[0]), access(wire.AccessRead, lines[1])}}
		expectEqual(t, race.Accesses[0].Line().String(), s.racingVariables(race), want)
	}
}

func TestAStaleCacheIsNoLeftover(t *testing.T) {
	creates := modelSpec{"creates", func(p *play) {
		p.request(wire.ActorController, engine.VerbDeliver, "Order", "createOrder", p.order())
		p.End += time.Millisecond
	}}
	ensures := modelSpec{"ensures", func(p *play) {
		origin := &wire.Origin{Actor: wire.ActorTest, Stack: p.stack(wire.ActorTest, "tryService")}
		read := &suite.Operation{Point: engine.Point{Verb: suite.VerbRead}, Object: engine.Ref{Kind: "Order"}, Origin: origin, Raised: p.End, At: p.End}
		p.Operations = append(p.Operations, read)
		if earlier := p.earlier.Test("creates"); earlier != nil && first(earlier.Operations, isEvent).At == 0 {
			p.order()
			p.conflict()
		}
	}}
	m := newModel(t, creates, ensures)
	race := m.onlyRace()
	expectEqual(t, "class", race.Class, TestRace)
	expectEqual(t, "culprits", race.Culprits, []string{"cached read of Order at model.go:4"})

	// A fix that does not work changes the blamed line and the order of the events.
	race.ID = "00000000"
	race.Schedule.Entries[0].Faults[0].Point += "0"
	expectEqual(t, "replay", m.replay(race, m.run).Outcome, nearby.FailsNearby)
}

func TestDelaysThatOnlyDrawAMapOrderLeaveTheTrigger(t *testing.T) {
	const unluckySeed = 20
	var seed uint64
	m := newModel(t, modelSpec{"before", soundSpec}, modelSpec{"renders", func(p *play) {
		p.order()
		var drawn uint64
		if before := p.earlier.Test("before"); seed == unluckySeed || before != nil && len(before.Faults) > 0 {
			drawn = 1
		}
		if p.slotOf("createService", drawn) == 1 {
			p.fail("expectCalls")
		}
	}})
	r := m.search(Options{Budget: 1, Run: func(ctx context.Context, c suite.Invocation) (*suite.SuiteResult, error) {
		seed = c.Seed
		return m.run(ctx, c)
	}})
	if len(r.Races) != 1 {
		t.Fatalf("want one race, got %+v", r)
	}
	expectEqual(t, "schedule", r.Races[0].Schedule, Schedule{Seed: unluckySeed, Entries: []FaultedTest{{Name: "renders"}}})
	expectEqual(t, "cause", r.Races[0].Cause.Function, "createService")
}

func TestErrorsAboutDifferentObjectsAreOneCulprit(t *testing.T) {
	about := func(name, problem string) string {
		run := &suite.TestRun{Operations: []*suite.Operation{{Object: engine.Ref{Kind: "Device", Name: name}}}}
		return withoutNames("cannot get Device/"+name+": "+problem, run)
	}
	expectEqual(t, "error", about("test-dns", "not found"), about("e", "not found"))
	expectEqual(t, "two problems are equal", about("a", "not found") == about("a", "forbidden"), false)
}

type terminatingOrder struct{ engine.Revision }

func (terminatingOrder) Ref() engine.Ref { return engine.Ref{Kind: "Order", Name: "one"} }

func (terminatingOrder) Content() map[string]any {
	return map[string]any{"metadata": map[string]any{"deletionTimestamp": "now", "finalizers": []any{"keep"}}}
}

func TestASurplusObjectNamesItsFinalizer(t *testing.T) {
	held := []engine.Revision{terminatingOrder{}, terminatingOrder{}}
	expectEqual(t, "clause", heldDeletion(held, nil), ", and the deletion of one waits for the finalizer keep")
	expectEqual(t, "clause if a passing run has such an object", heldDeletion(held, held[:1]), "")
}

func TestOnlyAPollThatRunsOutHasAShortLimit(t *testing.T) {
	stack := []wire.StackLine{{File: "a_test.go", Line: 1}}
	run := &suite.TestRun{End: 5 * time.Second, Failure: &wire.FailedAssertion{Stack: stack}}
	for _, at := range []time.Duration{0, 2 * time.Second, 4 * time.Second} {
		run.Operations = append(run.Operations, &suite.Operation{Raised: at, Origin: &wire.Origin{Actor: wire.ActorTest, Stack: stack}})
	}
	expectEqual(t, "wait", exhaustedWait(run, run.End), run.End)
	run.Operations = run.Operations[1:]
	expectEqual(t, "wait that ends early", exhaustedWait(run, run.End), 0)
}
