package reach

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/diff/effect"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/history/behaviour"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/gocode"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/looptest"
)

// An operator is a program with a scripted world. In its source, a line that ends in "// old" is in the base only, and any other
// comment labels a block.
type operator struct {
	source string
	// reconcile stands for the source. It is called after each action.
	reconcile func(*pass)
}

// A pass is one reconcile of a scripted run.
type pass struct {
	*looptest.ScriptedRun
	plan   plan
	isBase bool
	// object is nil once the sample is deleted, and old is the object in the pass before.
	object, old map[string]any
	blocks      map[string]uint64
}

// at marks a block as executed if a condition holds, and returns the condition.
func (p *pass) at(label string, condition bool) bool {
	if id, has := p.blocks[label]; has && condition {
		p.Result.Blocks = append(p.Result.Blocks, id)
	}
	return condition
}

func (p *pass) spec(path ...string) any { return jsonobj.Field(jsonobj.Map(p.object, "spec"), path...) }

func (p *pass) write(name string, callers ...string) bool {
	content := map[string]any{"apiVersion": "v1", "kind": "ConfigMap", "metadata": map[string]any{"name": name, "namespace": "default"}}
	return p.Write("operator", "update", engine.Ref{Kind: "ConfigMap", Namespace: "default", Name: name}, content, callers...)
}

// deleted executes the deleted line, which has a visible effect.
func (p *pass) deleted(condition bool) {
	if p.at("old", condition && p.isBase) {
		p.write("only-in-base")
	}
}

// load returns the change, and the labelled blocks of each revision.
func (o operator) load() (_ *coverage.ChangedCode, blocks [2]map[string]uint64) {
	code, lines := &coverage.ChangedCode{}, strings.Split("package op\n"+o.source, "\n")
	for _, side := range coverage.Sides {
		own := slices.Clone(lines)
		for i := range own {
			if side == coverage.Head && strings.HasSuffix(own[i], "// old") {
				own[i] = ""
			}
		}
		code.Programs[side] = coverage.Load([]coverage.SourceFile{{Name: "a.go", Path: "a.go", Package: "op", Text: []byte(strings.Join(own, "\n"))}})
	}
	for _, side := range coverage.Sides {
		blocks[side] = map[string]uint64{}
		edits, _ := code.Programs[side].Edits(coverage.RevisionDelta{Other: coverage.Load(nil), Touches: func(string, int, int) bool { return true }})
		for _, declared := range code.Programs[side].DeclaredFunctions() {
			for _, e := range edits[declared] {
				for _, line := range e.Lines {
					_, label, _ := strings.Cut(lines[line-1], "// ")
					if blocks[side][label] = e.ID; label == "old" {
						head := code.Programs[coverage.Head].Counterpart(declared)
						f := &coverage.ChangedFunction{Callable: head, Versions: [2]*coverage.Callable{declared, head}}
						f.Blocks = []*coverage.ChangedBlock{{PatchedBlock: coverage.PatchedBlock{TargetLine: e.TargetLine, ID: e.ID, Lines: []int{line}}, Side: side, Function: f}}
						code.Functions = append(code.Functions, f)
					}
				}
			}
		}
	}
	return code, blocks
}

type scriptedCase struct {
	operator
	plan   plan
	blocks [2]map[string]uint64
}

func (c scriptedCase) Input() effect.CaseInput {
	return effect.CaseInput{Source: effect.History, Text: fmt.Sprint(c.plan.script().Sentences, c.plan.mode, c.plan.schedule)}
}

func (c scriptedCase) Run(t *loop.T, side coverage.Side, attempt uint64) *behaviour.Observation {
	r := t.One(loop.Case{Seed: attempt, Schedule: c.plan.schedule, World: &looptest.ScriptedWorld{Script: func(r *looptest.ScriptedRun) {
		p := &pass{ScriptedRun: r, plan: c.plan, isBase: side == coverage.Base, blocks: c.blocks[side]}
		r.WaitUntil(time.Minute)
		for n := range len(c.plan.Steps) + 1 {
			p.plan.Steps = c.plan.Steps[:n]
			p.old, p.object = p.object, p.plan.script().Final()
			p.at("entry", true)
			c.reconcile(p)
		}
		r.WaitUntil(time.Hour)
	}}})
	return &behaviour.Observation{Trace: r.Trace, Processes: []string{"operator"}, Blocks: r.Blocks}
}

// app has many fields that no code reads, before those that matter.
func app() *subject {
	s := &action.Subject{Target: action.Target{Processes: []string{"operator"}, Created: time.Minute, Settled: 2 * time.Minute}}
	s.Manifest = map[string]any{"apiVersion": "example.com/v1", "kind": "App", "metadata": map[string]any{"name": "a", "namespace": "default"}, "spec": map[string]any{}}
	add := func(name string, first, second any) {
		at := delta.PathOf(strings.Split("spec."+name, ".")...)
		s.Fields = append(s.Fields, delta.FieldChanges{Path: at, Values: []delta.FieldChange{{Path: at, Value: first}, {Path: at, Value: second}}})
	}
	for i := range 100 {
		add(fmt.Sprintf("other%d.port", i), int64(1), int64(2))
	}
	add("mode", "a", "b")
	add("size", int64(1), int64(2))
	add("tls.port", int64(443), int64(8443))
	return &subject{Subject: s}
}

// search returns a finished search with a budget of some cases, and the texts of all its cases.
func (o operator) search(t *testing.T, jobs, cases int, otherKinds ...string) (s *search, tried []string) {
	code, blocks := o.load()
	s = newSearch(effect.NewSheet(code), budgetOf(1, cases, 1, 1))
	s.repair = func(coverage.Side, loop.CaseResult) bool { return false }
	s.switches = func() ([]discover.Mode, []gocode.Flag) {
		return nil, []gocode.Flag{{Name: "other", Type: "Bool", Zero: true}, {Name: "prune", Type: "Bool", Zero: true}}
	}
	caseOf := func(p plan) effect.SharedCase {
		c := &scriptedCase{o, p, blocks}
		tried = append(tried, c.Input().Text)
		return c
	}
	var samples []*sample
	for _, kind := range append([]string{"App"}, otherKinds...) {
		samples = append(samples, &sample{kind: kind, subject: sync.OnceValue(app), caseOf: caseOf})
	}
	looptest.Do(t, jobs, func(t *loop.T) { s.run(t, samples) })
	return s, tried
}
