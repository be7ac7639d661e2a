package search

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/racestest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// assertsAfterWait returns a spec that sets the controller to work after its last write, waits for a Secret, and then asserts a
// second write to that Secret. A controller that gives up never makes the second write if its first one is late.
func assertsAfterWait(givesUp bool) func(*play) {
	return func(p *play) {
		p.order()
		created, reply := p.ensure("Secret", p.End)
		second := &suite.Operation{At: time.Hour}
		if isLate := created.Fault.Lasts() > 0; !givesUp || !isLate {
			second, _ = p.request(wire.ActorController, "patch", "Secret", "tryService", reply)
		}
		p.expect(created, 5*time.Second)
		if second.At > p.End {
			p.fail("expectCalls")
		}
	}
}

func TestAnAssertionAfterAWaitForSomethingElseIsARaceOfTheTest(t *testing.T) {
	r := newModel(t, modelSpec{"spec", assertsAfterWait(false)}).search(Options{Budget: ampleBudget})
	if len(r.Races) == 0 {
		t.Fatalf("want a race, got %+v", r)
	}
	for _, race := range r.Races {
		racestest.ExpectEqual(t, "class", race.Class, races.TestRace)
		racestest.ExpectEqual(t, "cause", race.Cause.Function, "expectSecret")
		racestest.ExpectEqual(t, "culprits", race.Culprits, []string{"early read of Secret at model.go:5 for model.go:8"})
	}
}

func TestALaterReadDoesNotBlameTheTestForAMissingWrite(t *testing.T) {
	r := newModel(t, modelSpec{"spec", assertsAfterWait(true)}).search(Options{Budget: ampleBudget})
	if !slices.ContainsFunc(r.Races, func(race *races.Race) bool { return race.Class != races.TestRace }) {
		t.Errorf("want a race that is not the test's, got %+v", r.Races)
	}
}

// writeAndReadCache reports whether the cache lacks the test's own write. function is the line of the read.
func (p *play) writeAndReadCache(kind, function string) (isStale bool) {
	write, reply := p.request(wire.ActorTest, "create", kind, "createOrder", p.End)
	event, _ := p.request(wire.ActorController, engine.VerbDeliver, kind, "createOrder", write.At)
	p.End = reply + 2*time.Millisecond
	p.readCache(kind, function)
	return event.At > p.End
}

func (p *play) readCache(kind, function string) {
	stack := p.stack(wire.ActorTest, function)
	stack[0].Function = "init.func1" // each line has its own ID, unlike the lines of a helper
	origin := &wire.Origin{Actor: wire.ActorTest, Stack: stack}
	p.Operations = append(p.Operations, &suite.Operation{Point: engine.Point{Verb: suite.VerbRead}, Object: engine.Ref{Kind: kind}, Origin: origin, Raised: p.End, At: p.End})
}

func readsOwnWrite(kind string) func(*play) {
	return func(p *play) {
		isStale := p.writeAndReadCache(kind, p.Name)
		if isStale {
			p.fail(p.Name)
		}
	}
}

// countsRetries calls a helper that repeats its read and its write after a conflict, and expects one attempt.
func countsRetries(p *play) {
	isStale := p.writeAndReadCache("Order", "tryService")
	write, reply := p.request(wire.ActorTest, "patch", "Order", "tryService", p.End)
	p.End = reply
	if isStale {
		write.Status = http.StatusConflict
		write.Changes = nil
		p.End = max(p.End, runquery.First(p.Operations, runquery.IsEvent).At) + time.Millisecond
		p.readCache("Order", "tryService")
		_, p.End = p.request(wire.ActorTest, "patch", "Order", "tryService", p.End)
		p.fail(p.Name)
	}
}

func TestSiblingsWithOneStaleCacheNeedOneAnalysis(t *testing.T) {
	const siblings = 20
	for name, body := range map[string]func(*play){"own lines": readsOwnWrite("Order"), "a retry": countsRetries} {
		var specs []modelSpec
		for i := range siblings {
			specs = append(specs, modelSpec{fmt.Sprint("sibling", i), body})
		}
		m := newModel(t, specs...)
		analysed := map[string]bool{}
		r := m.search(Options{Budget: 4, Run: func(ctx context.Context, c suite.Invocation) (*suite.SuiteResult, error) {
			if c.Plan.Until != "" {
				analysed[c.Plan.Until] = true
			}
			return m.run(ctx, c)
		}})
		if len(r.Races) != 1 {
			t.Fatalf("%s: want one race, got %+v", name, r)
		}
		race := r.Races[0]
		racestest.ExpectEqual(t, name+": class", race.Class, races.TestRace)
		racestest.ExpectEqual(t, name+": other tests and lines", []int{len(race.Also), len(race.AlsoAt)}, []int{siblings - 1, siblings - 1})
		racestest.ExpectEqual(t, name+": analysed tests", len(analysed), 1)
		racestest.ExpectEqual(t, name+": race with more jobs", m.search(Options{Budget: 4, Jobs: 4}).Races[0].AlsoAt, race.AlsoAt)
	}
}

func TestOtherMistakesDoNotJoinAStaleCache(t *testing.T) {
	harmlessRead := func(p *play) {
		p.writeAndReadCache("Order", p.Name)
		swallowingController(p)
	}
	m := newModel(t, modelSpec{"orders", readsOwnWrite("Order")}, modelSpec{"pods", readsOwnWrite("Pod")}, modelSpec{"bug", harmlessRead})
	r := m.search(Options{Budget: ampleBudget})
	racestest.ExpectEqual(t, "races", len(r.Races), 3)
	for i, race := range r.Races {
		for _, other := range r.Races[:i] {
			racestest.ExpectEqual(t, "a common culprit", shareCulprit(race.Culprits, other.Culprits), false)
		}
	}
}
