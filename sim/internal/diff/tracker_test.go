package diff

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/diff/effect"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/history/behaviour"
	"github.com/vmreplay/vmreplay/sim/internal/operator"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/looptest"
)

// The change edits the lines 6 and 12.
const shop = `package shop

func resize(large bool) {
	println("resize")
	if large {
		println("large")
	}
}
func secure(tls bool) {
	println("secure")
	if tls {
		println("tls")
	}
}
`

// A bench is a tracker of the change of shop, with scripted cases.
type bench struct {
	*tracker
	// blocks holds the block of each line, and ran the names of the cases that each revision has run.
	blocks map[int]uint64
	ran    [2][]string
}

func newBench(changedLines ...int) *bench {
	p := coverage.Load([]coverage.SourceFile{{Name: "shop.go", Path: "shop.go", Package: "shop", Text: []byte(shop)}})
	b, code := &bench{blocks: map[int]uint64{}}, &coverage.ChangedCode{Programs: [2]*coverage.Codebase{p, p}}
	for _, line := range []int{4, 6, 10, 12} {
		edits, _ := p.Edits(coverage.RevisionDelta{Other: coverage.Load(nil), Touches: func(_ string, first, last int) bool { return first <= line && line <= last }})
		for declared, all := range edits {
			if b.blocks[line] = all[0].ID; slices.Contains(changedLines, line) {
				f := &coverage.ChangedFunction{Callable: declared, Versions: [2]*coverage.Callable{declared, declared}}
				f.Blocks, code.Functions = []*coverage.ChangedBlock{{PatchedBlock: all[0], Side: coverage.Head, Function: f}}, append(code.Functions, f)
			}
		}
	}
	b.tracker = newTracker(effect.NewSheet(code), false)
	return b
}

// A scriptedCase executes some lines, and writes a ConfigMap. Its content depends on the revision if the name ends with "!".
type scriptedCase struct {
	bench *bench
	name  string
	lines []int
}

func (c *scriptedCase) Input() effect.CaseInput { return effect.CaseInput{Text: c.name} }

func (c *scriptedCase) Run(t *loop.T, side coverage.Side, attempt uint64) *behaviour.Observation {
	if attempt == 0 && !slices.Contains(c.bench.ran[side], c.name) {
		c.bench.ran[side] = append(c.bench.ran[side], c.name)
	}
	r := t.One(loop.Case{World: &looptest.ScriptedWorld{Script: func(r *looptest.ScriptedRun) {
		r.Write("operator", "create", engine.Ref{Kind: "ConfigMap", Namespace: "default", Name: "shop"}, map[string]any{
			"apiVersion": "v1", "kind": "ConfigMap", "metadata": map[string]any{"name": "shop", "namespace": "default"},
			"data": map[string]any{c.name: fmt.Sprint(side == coverage.Head && strings.HasSuffix(c.name, "!"))},
		})
	}}})
	c.bench.spent += costOf(r)
	run := &behaviour.Observation{Trace: r.Trace, Processes: []string{"operator"}}
	for _, line := range c.lines {
		run.Blocks = append(run.Blocks, c.bench.blocks[line])
	}
	return run
}

func (b *bench) visit(t *loop.T, c *scriptedCase) { b.follow(t, c, c.Run(t, coverage.Head, 0)) }

func (b *bench) expect(t *testing.T, side coverage.Side, want string) {
	t.Helper()
	if got := strings.Join(b.ran[side], " "); got != want {
		t.Errorf("side %d ran %q, want %q", side, got, want)
	}
}

func TestTheBaseRunsOnlyWhatCanAddToTheAnswer(t *testing.T) {
	for wide, want := range map[bool]string{false: "alike large! tls!", true: "near alike large! again! tls!"} {
		b := newBench(6, 12)
		b.wide = wide
		looptest.Do(t, 1, func(task *loop.T) {
			for _, c := range []*scriptedCase{{b, "near", []int{4}}, {b, "alike", []int{4, 6}}, {b, "large!", []int{4, 6}}, {b, "again!", []int{4, 6}}, {b, "tls!", []int{10, 12}}} {
				if b.isAnswered() {
					t.Errorf("the change is answered before %s", c.name)
				}
				b.visit(task, c)
			}
		})
		if b.expect(t, coverage.Base, want); b.isAnswered() == wide {
			t.Errorf("want only a change of functions answered, and wide is %v", wide)
		}
	}
}

func TestAnAnswerOrTheLimitEndsTheCases(t *testing.T) {
	for suffix, limit := range map[string]int{"!": math.MaxInt32, "": 10 * loop.CostOf(loop.ComparisonStart, 0)} {
		var ran [][]string
		for _, jobs := range []int{1, 3} {
			b := newBench(6)
			var all []*scriptedCase
			for i := range 50 {
				all = append(all, &scriptedCase{b, fmt.Sprint("case", i, suffix), []int{4, 6}})
			}
			looptest.Do(t, jobs, b.within(limit, "the cases", func(task *loop.T) { inTurn(task, all, b.isAnswered, b.visit) }))
			ran = append(ran, b.ran[coverage.Head])
		}
		if n := len(ran[0]); n == 0 || n > 3*width || !slices.Equal(ran[0], ran[1]) {
			t.Errorf("want the same few cases with any number of jobs, got %q", ran)
		}
	}
}

func TestOnlyTheVariationsOfANearScoutRun(t *testing.T) {
	b := newBench(6)
	var all []*packCase
	add := func(name, kind string, lines ...int) {
		c := &scriptedCase{b, name, lines}
		all = append(all, &packCase{
			SharedCase: c, kinds: kindsIn([]byte("timeline: [{apply: {kind: " + kind + "}}]")), lead: &lead{pack: &operator.ProfileScenario{Unsearched: true}},
			run: func(t *loop.T) (*behaviour.Observation, bool) { return c.Run(t, coverage.Head, 0), false },
		})
	}
	add("secret", "Secret", 10)
	add("other-secret", "Secret", 10, 12)
	add("pod", "Pod", 4)
	add("small-pod", "Pod", 4)
	add("large-pod!", "Pod", 4, 6)
	looptest.Do(t, 1, func(task *loop.T) { b.surveyPack(task, all) })
	b.expect(t, coverage.Head, "secret pod small-pod large-pod!")
	if b.expect(t, coverage.Base, "large-pod!"); all[4].lead.interest != differs {
		t.Errorf("the example has the interest %d", all[4].lead.interest)
	}
}

func TestTheFirstSchedulesAndThoseWithNewBlocksAreCompared(t *testing.T) {
	b := newBench(6)
	b.add([]uint64{b.blocks[4]})
	var chosen []string
	looptest.Do(t, 1, func(task *loop.T) {
		search := func() {
			for i, line := range []int{4, 4, 4, 10, 6, 6} {
				played := faults.Played{Schedule: fault.Schedule{{Point: strconv.Itoa(i)}}, Outcome: &faults.ScheduleOutcome{}}
				played.Outcome.Reach.Blocks = []uint64{b.blocks[line]}
				task.One(loop.Case{World: &looptest.ScriptedWorld{Script: func(r *looptest.ScriptedRun) { r.Result.Digest = played }}})
			}
		}
		for _, schedule := range b.schedulesOf(task, reaches, search) {
			chosen = append(chosen, schedule[0].Point)
		}
	})
	if want := []string{"0", "1", "4"}; !slices.Equal(chosen, want) {
		t.Errorf("got the schedules %q, want %q", chosen, want)
	}
}
