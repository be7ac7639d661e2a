package specs

import (
	"go/ast"
	"go/types"
	"math"
	"net/http"
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

const (
	refusal = fault.Status(http.StatusInternalServerError)
	// maxFailures is how many requests of a suite are failed, each in runs of its own.
	maxFailures = 3
)

// failRequests reaches the changed blocks that handle an error: it fails the request behind that error, on both sides.
func (p *tester) failRequests(t *loop.T) {
	tried := map[string]bool{}
	for _, block := range p.sheet.Missed() {
		if p.sheet.Ran(block) || !slices.Contains(p.sheet.Unanswered(), block.Function) || t.Stopped() {
			continue
		}
		s, name, point := p.catalog.requestBefore(block)
		if s == nil || tried[name+point] || len(tried) >= maxFailures && len(p.Suites) == 0 {
			continue
		}
		tried[name+point] = true
		b := p.catalog.newBatch([]*spec{s})
		b.plan.Enough, b.plan.Until, b.plan.Faults = 0, name, map[string]fault.Schedule{name: {{Point: point, Effect: refusal}}}
		if head := (specCase{batch: b, name: name}).Run(t, coverage.Head, 0); head != nil && p.code.MayReach(head.Blocks) {
			if p.sheet.AddSpecRun(coverage.Head, head.Blocks); p.hasBase(t) && s.isOnBase() {
				b.compare(t, s)
			}
		}
	}
}

// requestBefore finds a request whose success has kept a test from a block, in the closest and then the shortest test.
func (c *catalog) requestBefore(block *coverage.ChangedBlock) (found *spec, name, point string) {
	best := []int{math.MaxInt}
	for _, s := range c.specs {
		for _, part := range s.runs[block.Side] {
			distance, leads := block.Distance(part.Blocks)
			rank := []int{distance, len(s.needs), len(part.Operations)}
			if !leads || part.State != wire.Passed || slices.Compare(rank, best) >= 0 {
				continue
			}
			if o := requestOf(c.code.Modules[block.Side], block.Blocker(part.Blocks), part); o != nil {
				best, found, name, point = rank, s, part.Name, o.Point.String()
			}
		}
	}
	return found, name, point
}

// requestOf returns a test's first request within the call whose error a condition awaits, or nil.
func requestOf(module string, condition *coverage.Blocker, part *suite.TestRun) *suite.Operation {
	if condition == nil {
		return nil
	}
	i := slices.IndexFunc(condition.Needs, func(n coverage.Prerequisite) bool { return n.Type == coverage.NeedsFailure })
	if i < 0 {
		return nil
	}
	line := 0 // of the last such call that begins before the condition's end
	for _, file := range source.Valid(source.Read(filepath.Join(module, condition.File))) {
		for _, call := range source.Nodes[*ast.CallExpr](file.File) {
			if source.Line(call.Pos()) <= condition.Line && types.ExprString(call.Fun) == condition.Needs[i].Name {
				line = source.Line(call.Lparen)
			}
		}
	}
	for _, o := range part.Operations {
		if o.Point.Verb != suite.VerbRead && slices.ContainsFunc(o.Stack, func(f wire.StackLine) bool { return f.File == condition.File && f.Line == line }) {
			return o
		}
	}
	return nil
}
