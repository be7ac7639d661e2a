package try

import (
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/discover"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
)

const (
	// maxTrials bounds the runs that are spent on the additions for one kind.
	maxTrials = 48
	// maxChain is how many additions may be needed before the first one pays off.
	maxChain = 3
)

// supplyState is what a session remembers about the objects and neighbours that it has tried.
type supplyState struct {
	// decided holds the additions that satisfy each need; it is nil for a need that they did not help.
	decided map[needKey][]addition
	trials  map[string]int // by the sample's kind
	// kept are the additions of objects. Each is announced once a sample that has it is chosen.
	kept       []addition
	neighbours []any // the entries of given.neighbours
	owners     map[diagnose.Finalizer]*discover.AbsentOwner
}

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

// invented reports whether an addition is, or needs, anything but a Node, a Namespace or an object of the
// repository as it is.
func (a *addition) invented() bool {
	return a.supply == nil || slices.ContainsFunc(append([]discover.Object{a.supply.Object}, a.supply.Related...), func(o discover.Object) bool {
		return o.GetKind() != "Node" && o.GetKind() != "Namespace" && (o.From == "" || o.Object["status"] != nil)
	})
}

// supplyMissing tries what the probe r of a sample lacked, and keeps the first addition with which the
// sample gets further. It reports whether the scenario's files need to be written again.
func (s *session) supplyMissing(sc *workload.Scenario, r *sim.Result) (changed bool) {
	st, kind := &s.supplies, sc.Sample.GetKind()
	if r.Status != sim.Judged || !sc.Plain() {
		return false
	}
	if st.decided == nil {
		st.decided, st.trials = map[needKey][]addition{}, map[string]int{}
	}
	base, trials := s.headwayOf(sc.Sample, r), st.trials[kind]
	for _, n := range s.needs(sc.Sample, &base) {
		key := needKey{kind, n.what}
		chain, known := st.decided[key]
		if !known && st.trials[kind] < maxTrials && !s.interrupted() {
			chain, _ = s.bestChain(sc, n, &base, &base, maxChain)
			st.decided[key] = chain
		}
		if s.keepAdditions(sc.Sample, chain, r.Trace) {
			return true
		}
	}
	if st.trials[kind] >= maxTrials && s.firstTime(needKey{sampleKind: kind}) {
		s.notifyf(Skipped, "further objects that the operator looks for with the %s, after %d runs with others", kind, maxTrials)
	}
	return s.playFinalizerOwners(sc, r) || st.trials[kind] > trials
}

// needs returns what a run lacked, the most certain first.
func (s *session) needs(sample *discover.Sample, p *headway) (all []need) {
	for _, want := range diagnose.Wants(s.operator, sample, p.result, p.stuck()) {
		all = append(all, need{want, func() []addition { return s.objectsFor(sample, want) }})
	}
	if p.state != coverage.Ready {
		for _, kind := range diagnose.Unattended(s.operator, sample, p.result.Trace) {
			all = append(all, need{kind, func() []addition { return s.statusNeighbour(kind) }})
		}
	}
	return all
}

// objectsFor returns the objects that would satisfy a want. It reports a selector that nothing can match.
func (s *session) objectsFor(sample *discover.Sample, want discover.Want) (all []addition) {
	supplies, err := s.operator.Supplies(sample, want)
	if err != nil && s.firstTime(want) {
		s.notifyf(Missing, "%s for the %s, but nothing can match that selector: %v", want, sample.GetKind(), err)
	}
	for _, supply := range supplies {
		o := &supply.Object
		g := Guess{Topic: Added, Object: o.Ref(), Text: want.String(), Why: "which the operator looks for"}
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

// bestChain returns the additions, starting with one for n, with which a sample gets furthest beyond base,
// or nil. from is the run that has the need. An addition that only reveals another need is tried together
// with one for that, up to depth additions. bestChain leaves the inputs as they were.
func (s *session) bestChain(sc *workload.Scenario, n need, base, from *headway, depth int) (chain []addition, best *headway) {
	sample, neighbours := *sc.Sample, s.supplies.neighbours
	known := s.needs(sc.Sample, from)
	for _, a := range n.options() {
		if best != nil && !best.stuck() || !s.applyAddition(sc.Sample, a, from.result.Trace) {
			continue
		}
		var rest []addition
		p := s.tryAddition(sc, a, from)
		if p != nil && !p.beats(base) {
			revealed := slices.DeleteFunc(s.needs(sc.Sample, p), func(n need) bool {
				return slices.ContainsFunc(known, func(old need) bool { return old.what == n.what })
			})
			if len(revealed) == 0 || depth == 1 {
				p = nil
			} else {
				rest, p = s.bestChain(sc, revealed[0], base, p, depth-1)
			}
		}
		if p != nil && (best == nil || p.beats(best)) {
			chain, best = append([]addition{a}, rest...), p
		}
		*sc.Sample = sample
		s.setNeighbours(neighbours)
	}
	return chain, best
}

// tryAddition runs a scenario to which a has been applied. It returns nil if the addition is unusable.
func (s *session) tryAddition(sc *workload.Scenario, a addition, from *headway) *headway {
	r := s.trialRun(sc)
	if r == nil {
		return nil
	}
	if a.supply != nil {
		ref := a.supply.Object.Ref()
		if !diagnose.Exists(r.Trace)(ref) || diagnose.TookOver(diagnose.Processes(s.operator), r.Trace, ref, a.custom) {
			return nil
		}
	}
	p := s.headwayOf(sc.Sample, r)
	p.invented = from.invented || a.invented()
	return &p
}

// trialRun runs a scenario once, and neither repairs nor reports anything. It returns nil if the run has no
// verdict. An error that is not the addition's fault recurs in the next ordinary run.
func (s *session) trialRun(sc *workload.Scenario) *sim.Result {
	kind := sc.Sample.GetKind()
	if s.supplies.trials[kind] >= maxTrials || s.interrupted() {
		return nil
	}
	s.supplies.trials[kind]++
	path, err := s.writeScenario(sc)
	if err != nil || s.writeInputs() != nil {
		return nil
	}
	selection := s.selection()
	p, err := selection.Plan([]string{path})
	if err != nil {
		return nil
	}
	defer p.Close()
	c := &p.Cases[0]
	o := c.Options(1)
	o.Limits.Steps = maxProbeSteps
	if r := sim.Run(s.Search.T, c.Scenario, c.Variant, o); r.Status == sim.Judged {
		return r
	}
	return nil
}

// applyAddition adds a to the scenarios of a sample, and reports whether it is new. run is a run without it.
func (s *session) applyAddition(sample *discover.Sample, a addition, run *engine.Trace) bool {
	if a.supply != nil {
		return sample.Add(*a.supply, diagnose.Exists(run))
	}
	return s.addNeighbour(a.neighbour)
}

// keepAdditions applies additions for good, and reports whether any is new.
func (s *session) keepAdditions(sample *discover.Sample, chain []addition, run *engine.Trace) (changed bool) {
	for _, a := range chain {
		if !s.applyAddition(sample, a, run) {
			continue
		}
		if changed = true; a.supply == nil {
			s.guess(a.guess)
		} else {
			s.supplies.kept = append(s.supplies.kept, a)
		}
	}
	return changed
}

// adoptSupplies announces the objects that were added for a sample, which is chosen by now. A sample that
// is derived from another gets those of its base; adoptSupplies reports whether it lacked any.
func (s *session) adoptSupplies(sample *discover.Sample, r *sim.Result) (changed bool) {
	for _, a := range s.supplies.kept {
		if o := &a.supply.Object; sample.Has(o) {
			s.guess(a.guess)
		} else if sample.Base != nil && sample.Base.Has(o) && r.Trace != nil {
			changed = s.applyAddition(sample, a, r.Trace) || changed
		}
	}
	return changed
}
