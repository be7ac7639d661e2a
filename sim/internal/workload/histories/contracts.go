package histories

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/rootcause"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/loop"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
)

// A contractor plans the histories for the oracles of contracts, and reports their breaches.
//
// These oracles name the mistake themselves, and a breach of one explains no difference that another oracle sees. Their
// violations are therefore handled apart from the symptoms.
type contractor struct{ subject *Subject }

// plan queues the histories that only the oracles of contracts need. A search for one known failure has no use
// for them.
func (k *contractor) plan(creation *engine.Trace) {
	s := k.subject
	if s.campaign.Wants != nil {
		return
	}
	k.planZeros()
	(&admitter{subject: s}).plan()
	(&fieldAuditor{subject: s, declared: map[coverage.Position]*failure{}}).plan()
	k.planLaterWork()
	k.planGrowth(creation)
}

// A breach is one difference that the oracle of a contract has found.
type breach struct {
	oracle.Difference
	oracle.Breach
	check   string
	mistake mistake
	// run is the run that has the breach, or nil for one that a waiver hides.
	run *simrun.Result
}

// breachesOf returns the breaches among some violations.
func (k *contractor) breachesOf(violations ...simrun.Violation) (all []breach) {
	for _, v := range violations {
		if !oracle.IsContract(v.Oracle) {
			continue
		}
		for _, d := range v.Differences {
			b := breach{Difference: d, Breach: oracle.BreachOf(v.Oracle, d), check: v.Check}
			b.mistake = mistake{class: class(v.Oracle), subject: k.subject.Kind(), child: b.Mistake}
			if v.Oracle == oracle.StatusIsTrue || v.Oracle == oracle.InputStays { // the object may only accompany the subject
				b.mistake.subject = d.Object.Kind
			}
			all = append(all, b)
		}
	}
	return all
}

// breachesIn returns the breaches of a run that happened as planned.
func (k *contractor) breachesIn(r *simrun.Result) []breach {
	s := k.subject
	if skipReason(r) != "" || hasFatalFailure(r) || s.campaign.Wants != nil && !s.campaign.Wants(r) {
		return nil
	}
	all := k.breachesOf(r.Violations...)
	for i := range all {
		all[i].run = r
	}
	return all
}

// onlyBreaches reports whether a run fails no check other than the oracles of contracts.
func onlyBreaches(r *simrun.Result) bool {
	return !slices.ContainsFunc(r.Failed(), func(name string) bool { return !oracle.IsContract(name) })
}

// reportBreaches reports the new mistakes among the breaches of a run. It leaves out the oracles that need more evidence
// than one run has: see admitter and fieldAuditor.
func (k *contractor) reportBreaches(t *loop.T, h history.History, r *simrun.Result) {
	s := k.subject
	for _, b := range k.breachesIn(r) {
		if b.check == oracle.AdmittedWorks || b.check == oracle.FieldsHaveEffect {
			continue
		}
		if known := s.campaign.mistakes[b.mistake]; known != nil {
			if b.check == oracle.InputStays && known.first != b.Field {
				known.list(symptom{field: b.Field})
			}
			continue
		}
		smallest, shown := s.shrink(t, h, r, shrinkLimit(r), func(_ history.History, r *simrun.Result) bool {
			return slices.ContainsFunc(k.breachesIn(r), func(other breach) bool { return other.mistake == b.mistake })
		})
		f := k.failureOf(smallest, b)
		for i, other := range slices.DeleteFunc(k.breachesIn(shown), func(other breach) bool { return other.check != b.check }) {
			if i == 0 {
				f.first = other.Field
			}
			if s.campaign.mistakes[other.mistake] == nil { // what else the smallest history shows has the same cause
				s.campaign.mistakes[other.mistake] = f
			}
		}
		s.report(t, f, shown)
	}
}

// failureOf records the mistake of a breach, which a history shows.
func (k *contractor) failureOf(h history.History, b breach) *failure {
	f := &failure{Claim: loop.Claim{ID: b.mistake.id(), Cause: rootcause.Cause{Check: b.check, Why: b.Title}, Evident: b.Evident}, history: h}
	k.subject.campaign.mistakes[b.mistake] = f
	return f
}

// followUp tries a history, and goes on with then if the history has happened as planned. Every shard runs the history,
// because later histories depend on the result.
func (k *contractor) followUp(priority history.Priority, h history.History, then func(*loop.T, *simrun.Result)) {
	k.subject.tryLater(priority, Shard{}, h, func(t *loop.T, r *simrun.Result) {
		if r != nil && !hasFatalFailure(r) {
			then(t, r)
		}
	})
}
