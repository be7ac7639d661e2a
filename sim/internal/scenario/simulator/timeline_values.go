package simulator

import (
	"errors"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/expr"
)

// neverHappened describes an event that the run has not reached. If its condition was never true, the values that the
// condition reads follow. The first line is part of the IDs of findings, and must not change.
func (s *timeline) neverHappened(i int) string {
	text := describeEvent(&s.world.Scenario.Timeline[i]) + " never happened"
	if !slices.Contains(s.waiting, i) {
		return text
	}
	values := valueLines(s.world.compiled.whens[i], s.world)
	if len(values) == 0 {
		return text + "\n  its when was never true"
	}
	lines := []string{"  its when was never true; at the end of the run:"}
	for _, value := range values {
		lines = append(lines, "    "+value)
	}
	return text + "\n" + check.Message(lines...)
}

// valueLines returns the values that an expression reads, and its error unless the values already show what is absent.
func valueLines(p *expr.Program, w expr.World) (lines []string) {
	for _, v := range p.Values(w) {
		lines = append(lines, v.String())
	}
	lines = append(lines, p.Differences(w)...)
	_, err := p.Eval(w)
	_, isAbsent := errors.AsType[*expr.Absent](err)
	isShown := isAbsent && len(lines) > 0
	if err != nil && !isShown {
		lines = append(lines, err.Error())
	}
	return lines
}
