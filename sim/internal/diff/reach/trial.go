package reach

import (
	"cmp"
	"maps"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/diff/effect"
	"github.com/vmreplay/vmreplay/sim/internal/history/behaviour"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/search/directed"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// A trial is a plan with its runs. The entries of a revision are zero if it has not run the plan.
type trial struct {
	plan
	// lead has proposed the plan, as a move with the given feature. It is nil for a start.
	lead    *lead
	feature directed.Feature

	input   effect.SharedCase
	runs    [2]*behaviour.Observation
	ran     [2]coverage.BlockSet
	cases   [2]loop.Case
	results [2]loop.CaseResult
	// detailed holds the runs with call stacks, and seen the result of scene. Both are made on demand.
	detailed [2]*run.Result
	seen     *scene
	// newRequests are those that no earlier trial of the sample has sent, in any order.
	newRequests []requestType
}

// execute makes the runs of a trial. The base only runs if the case may reach the change, or has to show the way to deleted lines.
func (s *search) execute(t *loop.T, tr *trial) {
	tr.input = tr.sample.caseOf(tr.plan)
	s.runOn(t, tr, coverage.Head)
	head := tr.runs[coverage.Head]
	if head != nil && (tr.lead == nil || tr.lead.side == coverage.Base || s.sheet.Code.MayReach(head.Blocks)) {
		s.runOn(t, tr, coverage.Base)
	}
}

// runOn runs a trial on one revision. It observes the loop, because moves need more of a result than a comparison does.
func (s *search) runOn(t *loop.T, tr *trial, side coverage.Side) {
	observe := t.Observe
	defer func() { t.Observe = observe }()
	t.Observe = func(t *loop.T, c loop.Case, r loop.CaseResult) bool {
		if tr.cases[side], tr.results[side] = c, r; tr.lead != nil {
			s.budget.pay(r)
		}
		return observe != nil && observe(t, c, r) || r.Status == run.Judged && s.repair(side, r)
	}
	run := tr.input.Run(t, side, 0)
	if run == nil || tr.mode != nil && tr.fails(side, check.NoExit) { // a revision may not know a flag, or may reject its value
		return
	}
	tr.runs[side], tr.ran[side] = run, coverage.BlockSet{}
	tr.ran[side].Add(run.Blocks)
}

func (tr *trial) fails(side coverage.Side, name string) bool {
	return slices.Contains(tr.results[side].Failed(), name)
}

// isDeadEnd reports whether the trial's move keeps further actions from happening, as a value does that a webhook rejects.
func (tr *trial) isDeadEnd() bool {
	return slices.ContainsFunc([]string{check.TimelineHappens, check.HotLoop}, func(name string) bool {
		return tr.fails(coverage.Head, name) && !tr.lead.from.fails(coverage.Head, name)
	})
}

// record adds the blocks of a trial to those of its sample, and reports whether any is new.
func (tr *trial) record() (isNovel bool) {
	tr.sample.cost = cmp.Or(tr.sample.cost, costOf(tr.results[coverage.Head]))
	for side, ran := range tr.sample.ran {
		before := len(ran)
		maps.Copy(ran, tr.ran[side])
		isNovel = isNovel || len(ran) > before
	}
	return isNovel
}

// withStacks repeats a run of a trial, and records the call stack of each request.
func (s *search) withStacks(t *loop.T, tr *trial, side coverage.Side) *run.Result {
	if c := tr.cases[side]; c.Stacks {
		return tr.results[side].Result
	} else if tr.detailed[side] == nil {
		c.Stacks = true
		r := t.One(c)
		s.budget.pay(r)
		tr.detailed[side] = r.Result
	}
	return tr.detailed[side]
}

// A scene is what surrounds the sample in a trial.
type scene struct {
	// Subject has the children and the pods, but no fields.
	action.Subject
	inputs       []action.Input
	needs        []action.Offer
	relabellings []action.Departure
}

func (tr *trial) scene() *scene {
	if tr.seen != nil {
		return tr.seen
	}
	s, script, r := tr.sample.subject(), tr.script(), tr.results[coverage.Head].Result
	tr.seen = &scene{Subject: action.Subject{Target: s.Target}}
	if script.Final() == nil { // the children have gone with the sample
		*tr.seen = *tr.lead.from.scene()
	} else {
		tr.seen.Manifest = script.Final()
		if tr.seen.Observe(r.Trace); s.around != nil {
			tr.seen.inputs, tr.seen.relabellings = s.around.Inputs(script, r), s.around.Relabellings(script, r)
		}
	}
	if s.around == nil {
		return tr.seen
	}
	tr.seen.needs = slices.Concat(s.around.Needs(r), s.around.Contents(script, r))
	if tr.runs[coverage.Base] != nil { // the change may have removed a read
		tr.seen.needs = append(tr.seen.needs, s.around.Needs(tr.results[coverage.Base].Result)...)
	}
	return tr.seen
}
