package request

import (
	"maps"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
)

// This file says what a trial is predicted to cover. Two trials that name the same relation at the same lines are
// interchangeable, and the plan takes the one that covers more.

// The relations that several trials share.
const (
	isLate         = "is late"
	isLateAlone    = "is the only late event"
	isAnsweredLate = "is answered late"
)

// matching returns the operations of the survey that match.
func (s *survey) matching(m runquery.OperationMatcher) []*predicted {
	return slices.DeleteFunc(slices.Clone(s.operations), func(o *predicted) bool { return !m(o.Operation) })
}

// ownAim is the aim of a broad trial, which no other test has. The broad trials guard against what the prediction misses, such
// as a test that looks at a mock or at a metric.
func (s *survey) ownAim(name string) []planning.Aim {
	return []planning.Aim{s.searched.AimAt("requests of " + s.test + ": " + name)}
}

// lineAims returns the aim of giving each of some operations a fault, whatever follows it.
func (s *survey) lineAims(relation string, operations ...*predicted) (aims []planning.Aim) {
	for _, o := range operations {
		aim := s.searched.AimAt(o.Point.Name()+" "+relation, linesOf(o.writer))
		aims = append(aims, s.searched.Through(aim, o.writer.Stack))
	}
	return aims
}

// situatedAims is like lineAims, with an aim for each situation. It is for the faults that find most.
func (s *survey) situatedAims(relation string, operations ...*predicted) (aims []planning.Aim) {
	for _, o := range operations {
		aims = append(aims, s.lineAims(relation+" after "+o.situation, o)...)
	}
	return aims
}

// pairAims returns an aim for each overtaker of some operations that matches.
func (s *survey) pairAims(relation string, operations []*predicted, m runquery.OperationMatcher) (aims []planning.Aim) {
	for _, o := range operations {
		for _, later := range runquery.Filter(o.overtakers, m) {
			pair := o.Point.Name() + " " + relation + " after " + o.situation + " against " + later.Point.Action()
			aim := s.searched.AimAt(pair, linesOf(o.writer), linesOf(later))
			aims = append(aims, s.searched.Through(aim, o.writer.Stack, later.Stack))
		}
	}
	return aims
}

// delayAims returns all aims of a long delay of some operations. An operation that changes the cluster or a cache has an aim even
// without an overtaker, because no run records what a handler or a lister reads.
func (s *survey) delayAims(operations []*predicted) []planning.Aim {
	effective := slices.DeleteFunc(slices.Clone(operations), func(o *predicted) bool { return !o.hasChanges && !runquery.FeedsCache(o.Operation) })
	return append(s.situatedAims(isLate, effective...), s.pairAims(isLate, operations, anyOperation)...)
}

// delaysPerStep is how many long delays in a row fit into the allowance.
func (s *survey) delaysPerStep() int { return int(s.Allowance / s.Long) }

// heldBySlowController returns the writes that need no trial of their own, because "slow controller" holds each while all else
// goes on. That is not so once the allowance is used up, or if a second controller is just as slow.
func (s *survey) heldBySlowController() (held []*predicted) {
	bySteps := map[int][]*predicted{}
	for _, o := range s.matching(runquery.IsControllerWrite) {
		bySteps[o.step] = append(bySteps[o.step], o)
	}
	for _, step := range slices.Sorted(maps.Keys(bySteps)) {
		writes := bySteps[step]
		hasRival := slices.ContainsFunc(writes, func(o *predicted) bool { return o.Reconciles && o.Queue != writes[0].Queue })
		if !hasRival {
			held = append(held, writes[:min(len(writes), s.delaysPerStep())]...)
		}
	}
	return held
}
