package prepare

import (
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/notice"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/operator/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
)

const (
	// maxTrials bounds the runs that are spent on the additions for one kind.
	maxTrials = 48
	// maxChain is how many additions may be needed before the first one pays off.
	maxChain = 3
)

// A need is something that a run lacked.
type need struct {
	// what is a discover.Want, or the kind whose status nobody sets.
	what any
	// options returns the additions that would each satisfy the need.
	options func() []addition
}

type needKey struct {
	sampleKind string
	what       any
}

// An addition is an object or a neighbour that is added to a sample's scenarios.
type addition struct {
	supply    *discover.Supply
	custom    bool // the object is of a custom kind
	neighbour map[string]any
	guess     Guess
}

// invented reports whether an addition has content that the operator might reasonably reject. A Node, a Namespace and
// an unchanged object of the repository have no such content.
func (a *addition) invented() bool {
	return a.supply == nil || slices.ContainsFunc(append([]discover.Object{a.supply.Object}, a.supply.Related...), func(o discover.Object) bool {
		return o.GetKind() != "Node" && o.GetKind() != "Namespace" && (o.From == "" || o.Object["status"] != nil)
	})
}

// addMissing tries what the probe r of a sample lacked, and keeps the first addition with which the
// sample gets further. It reports whether the scenario's files need to be written again.
func (rp *Repairer) addMissing(sc *workload.Scenario, r *sim.Result) (changed bool) {
	kind := sc.Sample.GetKind()
	if r.Status != sim.Judged || !sc.Plain() {
		return false
	}
	if rp.decided == nil {
		rp.decided, rp.trials = map[needKey][]addition{}, map[string]int{}
	}
	start, trials := rp.advanceOf(sc.Sample, r), rp.trials[kind]
	for _, n := range rp.needs(sc.Sample, &start) {
		key := needKey{kind, n.what}
		chain, known := rp.decided[key]
		if !known && rp.trials[kind] < maxTrials && !rp.Scope.Interrupted() {
			chain, _ = rp.bestChain(sc, n, &start, &start, maxChain)
			rp.decided[key] = chain
		}
		if rp.keepAdditions(sc.Sample, chain, r.Trace) {
			return true
		}
	}
	if rp.trials[kind] >= maxTrials && rp.Log.FirstTime(needKey{sampleKind: kind}) {
		rp.Log.Notifyf(notice.Skipped, "further objects that the operator looks for with the %s, after %d runs with others", kind, maxTrials)
	}
	return rp.playFinalizerOwners(sc, r) || rp.trials[kind] > trials
}

// needs returns what a run lacked, the most certain first.
func (rp *Repairer) needs(sample *discover.Sample, p *advance) (all []need) {
	for _, want := range diagnose.Wants(rp.Subject.Operator, sample, p.result, p.stuck()) {
		all = append(all, need{want, func() []addition { return rp.objectsFor(sample, want) }})
	}
	if p.state != coverage.Ready {
		for _, kind := range diagnose.Unattended(rp.Subject.Operator, sample, p.result.Trace) {
			all = append(all, need{kind, func() []addition { return rp.statusNeighbour(kind) }})
		}
	}
	return all
}

// objectsFor returns the objects that would satisfy a want. It reports a selector that nothing can match.
func (rp *Repairer) objectsFor(sample *discover.Sample, want discover.Want) (all []addition) {
	supplies, err := rp.Subject.Operator.Supplies(sample, want)
	if err != nil && rp.Log.FirstTime(want) {
		rp.Log.Notifyf(notice.Missing, "%s for the %s, but nothing can match that selector: %v", want, sample.GetKind(), err)
	}
	for _, supply := range supplies {
		o := &supply.Object
		g := Guess{Kind: GuessedObject, Taken: o.From != "", Topic: notice.Added, Object: o.Ref(), Text: want.String(), Why: "which the operator looks for"}
		if want.Name == "" {
			g.Text = engine.Ref{Kind: o.GetKind(), Namespace: want.Namespace, Name: o.GetName()}.String()
			g.Why = "which matches the selector " + want.Selector
		}
		if o.From != "" {
			g.Details = append(g.Details, "it is a copy of the one in "+o.From)
		}
		if want.Kind.Custom && o.Object["status"] != nil {
			g.Text += " with a ready status"
		}
		for _, other := range supply.Related {
			g.Details = append(g.Details, fmt.Sprintf("with %s %s, which it refers to", other.GetKind(), other.GetName()))
		}
		all = append(all, addition{supply: &supply, custom: want.Kind.Custom, guess: g})
	}
	return all
}

// bestChain returns the additions with which a sample gets furthest beyond start, or nil. The first addition satisfies
// the need n of the run from. An addition may only reveal the next need: given its Secret, an operator may go on to look
// for a ConfigMap. bestChain follows such a chain for up to depth additions, and leaves the inputs as they were.
func (rp *Repairer) bestChain(sc *workload.Scenario, n need, start, from *advance, depth int) (chain []addition, best *advance) {
	sample, neighbours := *sc.Sample, rp.neighbours
	known := rp.needs(sc.Sample, from)
	for _, a := range n.options() {
		if best != nil && !best.stuck() || !rp.applyAddition(sc.Sample, a, from.result.Trace) {
			continue
		}
		var rest []addition
		p := rp.tryAddition(sc, a, from)
		if p != nil && !p.beats(start) {
			revealed := slices.DeleteFunc(rp.needs(sc.Sample, p), func(n need) bool {
				return slices.ContainsFunc(known, func(old need) bool { return old.what == n.what })
			})
			if len(revealed) == 0 || depth == 1 {
				p = nil
			} else {
				rest, p = rp.bestChain(sc, revealed[0], start, p, depth-1)
			}
		}
		if p != nil && (best == nil || p.beats(best)) {
			chain, best = append([]addition{a}, rest...), p
		}
		*sc.Sample = sample
		rp.setNeighbours(neighbours)
	}
	return chain, best
}

// tryAddition runs a scenario to which a has been applied. It returns nil if the addition is unusable.
func (rp *Repairer) tryAddition(sc *workload.Scenario, a addition, from *advance) *advance {
	r := rp.trialRun(sc)
	if r == nil {
		return nil
	}
	if a.supply != nil {
		ref := a.supply.Object.Ref()
		if !diagnose.Exists(r.Trace)(ref) || diagnose.TookOver(diagnose.Processes(rp.Subject.Operator), r.Trace, ref, a.custom) {
			return nil
		}
	}
	p := rp.advanceOf(sc.Sample, r)
	p.invented = from.invented || a.invented()
	return &p
}

// trialRun runs a scenario once, unless the kind has had its share of trials. It returns nil if the run has no
// verdict. An error that is not the addition's fault recurs in the next ordinary run.
func (rp *Repairer) trialRun(sc *workload.Scenario) *sim.Result {
	kind := sc.Sample.GetKind()
	if rp.trials[kind] >= maxTrials || rp.Scope.Interrupted() {
		return nil
	}
	rp.trials[kind]++
	return rp.Runner.Trial(sc)
}

// applyAddition adds a to the scenarios of a sample, and reports whether it is new. run is a run without it.
func (rp *Repairer) applyAddition(sample *discover.Sample, a addition, run *engine.Trace) bool {
	if a.supply != nil {
		return sample.Add(*a.supply, diagnose.Exists(run))
	}
	return rp.addNeighbour(a.neighbour)
}

// keepAdditions applies additions for good, and reports whether any is new.
func (rp *Repairer) keepAdditions(sample *discover.Sample, chain []addition, run *engine.Trace) (changed bool) {
	for _, a := range chain {
		if !rp.applyAddition(sample, a, run) {
			continue
		}
		changed = true
		if a.supply == nil {
			rp.Guesses.Add(a.guess)
		} else {
			rp.kept = append(rp.kept, a)
		}
	}
	return changed
}

// adoptAdditions announces the objects that were added for a sample, once the sample is chosen. A sample that is
// derived from another sample gets the same objects. The result reports whether a derived sample lacked any.
func (rp *Repairer) adoptAdditions(sample *discover.Sample, r *sim.Result) (changed bool) {
	for _, a := range rp.kept {
		if o := &a.supply.Object; sample.Has(o) {
			rp.Guesses.Add(a.guess)
		} else if sample.Base != nil && sample.Base.Has(o) && r.Trace != nil {
			changed = rp.applyAddition(sample, a, r.Trace) || changed
		}
	}
	return changed
}
