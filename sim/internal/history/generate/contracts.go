package generate

import (
	"cmp"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// A contractor runs the plans of the oracles, and reports the breaches of contracts.
//
// The oracles of contracts name the mistake themselves, and a breach of one explains no difference that another oracle
// sees. Their violations are therefore handled apart from the symptoms.
type contractor struct {
	subject *SampleSearch
	// watchers are the functions that plans have passed to oracle.Pass.OnFailingEdit.
	watchers []func(changes []delta.FieldChange, cause string)
	// fieldWatchers are those passed to oracle.Pass.OnFieldEdit.
	fieldWatchers []func(f *delta.FieldChanges, before, after oracle.State)
	// origins holds the failures by their oracle.BreachEvidence.Origin.
	origins map[oracle.CodeLine]*failure
}

// plan runs the plan of each oracle. A search for one known failure has no use for their histories.
func (k *contractor) plan() {
	if k.subject.campaign.Wants != nil {
		return
	}
	k.origins = map[oracle.CodeLine]*failure{}
	for name, plan := range oracle.Plans() {
		plan(k.passFor(name))
	}
}

// passFor returns what the plan of the named oracle works with.
func (k *contractor) passFor(name string) *oracle.Pass {
	s := k.subject
	return &oracle.Pass{
		Subject: s.Subject, Creation: s.creation.Creation, Costly: s.surveyor.costly, UseOf: k.useOf,
		Queue: func(priority action.Priority, h action.History) { s.queueHistory(priority, h.JudgedBy(name)) },
		QueueCombined: func(priority action.Priority, h action.History) {
			s.surveyor.queueCombined(priority, h.JudgedBy(name))
		},
		Spawn: func(priority action.Priority, task func(*oracle.PlanTask)) {
			s.later(priority, func(t *loop.T) { task(k.taskFor(t, name, priority)) })
		},
		OnFailingEdit: func(watch func([]delta.FieldChange, string)) { k.watchers = append(k.watchers, watch) },
		OnFieldEdit: func(watch func(*delta.FieldChanges, oracle.State, oracle.State)) {
			k.fieldWatchers = append(k.fieldWatchers, watch)
		},
		OnWorld: func(watch func(*oracle.InputWorld)) { s.worlds.watchers = append(s.worlds.watchers, watch) },
		Remark:  func(text string) { s.Tally.remarks = append(s.Tally.remarks, text) },
	}
}

// taskFor returns the handle of a task that the plan of the named oracle has spawned at a priority.
func (k *contractor) taskFor(t *loop.T, name string, priority action.Priority) *oracle.PlanTask {
	s := k.subject
	return &oracle.PlanTask{
		Try: func(h action.History) oracle.TryResult {
			r, leftOut := s.try(t, priority, Shard{}, h.JudgedBy(name))
			o := oracle.TryResult{Run: r, LeftOut: leftOut, Fatal: r != nil && hasFatalFailure(r)}
			for _, b := range k.breachesIn(r) {
				o.Found = append(o.Found, b.Difference)
			}
			return o
		},
		Requeue:     func(other action.Priority) { t.Reorder(s.nextTurn(other)) },
		AwaitBefore: func(other action.Priority) { t.Await(func() bool { return !s.agenda.hasTasksBefore(other) }) },
		Report:      func(e oracle.BreachEvidence) { k.reportEvidence(t, name, e) },
	}
}

func (k *contractor) useOf(path delta.Path) oracle.FieldFacts {
	use := k.subject.useOf(path)
	return oracle.FieldFacts{
		Unread: use.Unread, Indexed: use.Indexed, DisabledBy: use.DisabledBy,
		Declared: oracle.CodeLine{File: use.Declared.File, Number: use.Declared.Line},
		Shown:    oracle.CodeLine{File: use.Position().File, Number: use.Position().Line, Function: use.Function},
	}
}

// noteFailingEdit tells the plans about an edit of a survey after which the object does not work.
func (k *contractor) noteFailingEdit(changes []delta.FieldChange, cause string) {
	for _, watch := range k.watchers {
		if cause != "" {
			watch(changes, cause)
		}
	}
}

// noteFieldEdit tells the plans about the first edit of a field in a survey, unless the object does not work with it.
func (k *contractor) noteFieldEdit(f *delta.FieldChanges, before oracle.State, w *window) {
	for _, watch := range k.fieldWatchers {
		if w.reached && !w.refused() {
			watch(f, before, w.state)
		}
	}
}

// A breach is one difference that the oracle of a contract has found.
type breach struct {
	oracle.Difference
	oracle.Breach
	check   string
	mistake mistake
}

// breachOf describes a difference that the named oracle has found. Generated histories name each check after its oracle.
func (k *contractor) breachOf(name string, d oracle.Difference) breach {
	b := breach{Difference: d, Breach: oracle.BreachOf(name, d), check: name}
	b.mistake = mistake{class: class(name), subject: cmp.Or(b.Kind, k.subject.Kind()), child: b.Mistake}
	return b
}

// breachesOf returns the breaches among some violations.
func (k *contractor) breachesOf(violations ...run.OracleFailure) (all []breach) {
	for _, v := range violations {
		if !oracle.IsContract(v.Oracle) {
			continue
		}
		for _, d := range v.Differences {
			all = append(all, k.breachOf(v.Oracle, d))
		}
	}
	return all
}

// breachesIn returns the breaches of a run that happened as planned.
func (k *contractor) breachesIn(r *run.Result) []breach {
	s := k.subject
	if skipReason(r) != "" || hasFatalFailure(r) || s.campaign.passesOver(r) {
		return nil
	}
	return k.breachesOf(r.Violations...)
}

// onlyBreaches reports whether a run fails no check other than the oracles of contracts.
func onlyBreaches(r *run.Result) bool {
	return !slices.ContainsFunc(r.Failed(), func(name string) bool { return !oracle.IsContract(name) })
}

// reportBreaches reports the new mistakes among the breaches of a run. It leaves out the oracles that need more evidence
// than one run has: see reportEvidence.
func (k *contractor) reportBreaches(t *loop.T, h action.History, r *run.Result) {
	s := k.subject
	for _, b := range k.breachesIn(r) {
		if oracle.TraitsOf(b.check).NeedsEvidence {
			continue
		}
		if known := s.campaign.mistakes[b.mistake]; known != nil {
			if known.first != b.Affects {
				known.list(symptom{field: b.Affects})
			}
			continue
		}
		smallest, shown := s.shrink(t, h, r, shrinkLimit(r), func(_ action.History, r *run.Result) bool {
			return slices.ContainsFunc(k.breachesIn(r), func(other breach) bool { return other.mistake == b.mistake })
		})
		f := k.failureOf(smallest, b)
		for i, other := range slices.DeleteFunc(k.breachesIn(shown), func(other breach) bool { return other.check != b.check }) {
			if i == 0 {
				f.first = other.Affects
			}
			if s.campaign.mistakes[other.mistake] == nil { // what else the smallest history shows has the same cause
				s.campaign.mistakes[other.mistake] = f
			}
		}
		s.report(t, f, shown)
	}
}

// reportEvidence reports a breach that the plan of the named oracle has shown, unless its mistake is known.
func (k *contractor) reportEvidence(t *loop.T, name string, e oracle.BreachEvidence) {
	s, b := k.subject, k.breachOf(name, e.Difference)
	b.mistake.child, b.Title = cmp.Or(e.Mistake, b.Mistake), cmp.Or(e.Title, b.Title)
	if s.campaign.mistakes[b.mistake] != nil {
		return
	}
	if known := k.origins[e.Origin]; known != nil {
		known.list(symptom{field: b.Field})
		return
	}
	f := k.failureOf(e.History.JudgedBy(name), b)
	f.Title, f.Conduct, f.Wrong, f.Excuse = e.Title, e.Conduct, finding.WrongOf(e.Difference), e.Excuse
	if e.Origin.File != "" && e.Excuse == (oracle.Excuse{}) {
		k.origins[e.Origin] = f
	}
	if at := e.Marked; at.File != "" {
		f.Mark = cause.Mark{File: at.File, Line: at.Number, Function: at.Function, Act: cause.RunsLast}
	}
	s.report(t, f, e.Run)
}

// failureOf records the mistake of a breach, which a history shows.
func (k *contractor) failureOf(h action.History, b breach) *failure {
	f := &failure{Claim: finding.Claim{ID: b.mistake.id(), Cause: cause.Cause{Check: b.check, Why: b.Title}, Evident: b.Evident}, history: h}
	k.subject.campaign.mistakes[b.mistake] = f
	return f
}
