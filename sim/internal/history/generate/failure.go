package generate

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/finding/ids"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/stop"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// A failure is one mistake of the operator, with the smallest history that shows it.
type failure struct {
	finding.Claim
	history action.History
	// fields are the fields of the child that the same mistake gets wrong in other histories.
	fields []string
	// verdict is set when the failure has been reported.
	verdict loop.Disposition

	// first is the field that the finding of a breach names.
	first string
	// leavesOld reports that an edit reaches the child, but what it replaces stays there too.
	leavesOld bool
	// reversals counts the removals that a test has attributed to this failure to apply edits.
	reversals int
}

// newFailure returns the failure of a mistake that the named check sees in a history.
func newFailure(m mistake, check string, h action.History) *failure {
	return &failure{Claim: finding.Claim{ID: m.id(), Cause: m.describe(check), Evident: m.isEvident()}, history: h}
}

// place returns the ID of the place in the code at which the runs part, or "" if the diagnosis has seen none.
func (f *failure) place() string {
	if f.verdict.ID == f.ID {
		return ""
	}
	return f.verdict.ID
}

// report passes a failure to triage. r is the latest run that has shown it.
func (s *SampleSearch) report(t *loop.T, f *failure, r *run.Result) {
	if f.Excuse == (oracle.Excuse{}) {
		f.Excuse = f.needsValue(t, s)
	}
	f.verdict = t.Report(loop.Violation{Case: s.caseOf(f.history), Run: r, Check: f.Cause.Check, Claim: &f.Claim})
	if f.verdict.Affects != nil {
		f.verdict.Affects(f.fields...)
	}
}

// needsValue repeats the history of a failure with other generated texts. If that run passes every check, the first texts were
// probably no valid input, although the schema admits them.
func (f *failure) needsValue(t *loop.T, s *SampleSearch) oracle.Excuse {
	other, fields := f.history.WithOtherTexts(s.Subject)
	if len(fields) == 0 || stop.Hurried(t.Context()) || other.Script(&s.Target).Unusable {
		return oracle.Excuse{}
	}
	var r *run.Result
	t.Analyse(func() { r = s.run(t, other) })
	if skipReason(r) != "" || r.Red() || len(r.NotCompared) > 0 {
		return oracle.Excuse{}
	}
	return oracle.Excuse{Needs: "this very value of " + fields[0] + ", which is generated", Remedy: "check whether a user could write that value"}
}

// The runs that shrink one failure are bounded by maxShrinkSteps, as if all were as long as the first, and their number
// is between minShrinkRuns and maxShrinkRuns. The minimum suffices to find one field in a batch.
const (
	minShrinkRuns, maxShrinkRuns = 20, 60
	maxShrinkSteps               = 30_000
)

// maxInvestigations bounds the symptoms of one run that are shrunk.
const maxInvestigations = 4

// maxReopened bounds the provisional failures of a subject after which further symptoms of the same mistake are shrunk.
// Without that, an edit that needs an unanswered call would hide every other edit that the same child misses.
const maxReopened = 4

// Reported tells the campaign that a check fails for the subject in a scenario that it did not generate.
// It then reports that failure no more.
func (s *SampleSearch) Reported(c *check.Result) {
	s.explained = append(s.explained, symptom{check: c.Name, cause: cause.FaultFreeCause(c)})
}

// An investigator finds the mistakes behind the failing histories of a subject.
type investigator struct {
	subject *SampleSearch
	locator locator
}

// investigate attributes each symptom of a failing run to a mistake, and shrinks the history for the first few new ones.
func (in *investigator) investigate(t *loop.T, h action.History, r *run.Result) {
	s, left := in.subject, maxInvestigations
	script := h.Script(&s.Target)
	symptoms := s.symptomsOf(r)
	places := map[finding.Wrong]string{}
	maps.Copy(places, in.newPlaces(t, h, script, symptoms))
	for i, sym := range symptoms {
		if place := places[sym.wrong()]; place != "" && s.campaign.known(s.observer().classify(sym, script), sym.change) != nil {
			in.reportPlace(t, h, r, sym, place)
			continue
		}
		if slices.ContainsFunc(s.explained, func(known symptom) bool { return known.explains(sym) }) {
			continue
		}
		m := s.observer().classify(sym, script)
		if known := s.campaign.known(m, sym.change); known != nil {
			// That a removed field stays does not explain why an edit of it is lost.
			known.list(sym)
			if known != s.campaign.mistakes[mistake{class: ids.RemovalIgnored, subject: m.subject, child: m.child}] {
				s.explained = append(s.explained, sym)
			}
			continue
		}
		if left == 0 {
			break
		}
		left--
		in.report(t, h, r, sym)
		if h.Oracle == oracle.RestartChangesNothing { // one missed change of an input leaves all that follows from it outdated
			s.explained = append(s.explained, symptoms...)
			return
		}
		// The class of this symptom is known now, and the remaining ones of that class may have a mistake of their own.
		maps.Copy(places, in.newPlaces(t, h, script, symptoms[i+1:]))
	}
}

// noteWaived records the mistakes that a run would show without the waivers.
func (in *investigator) noteWaived(script *action.Script, r *run.Result) {
	s := in.subject
	for _, e := range r.NotCompared {
		if e.Hidden == nil {
			continue
		}
		for _, sym := range s.observer().differencesOf(*e.Hidden) {
			s.campaign.Waived[s.observer().classify(sym, script).id()] = true
		}
		for _, b := range s.contractor.breachesOf(*e.Hidden) {
			s.campaign.Waived[b.mistake.id()] = true
		}
	}
}

// report shrinks a history for one of its symptoms, and reports it unless the mistake is known.
func (in *investigator) report(t *loop.T, h action.History, r *run.Result, sym symptom) {
	s := in.subject
	// A smaller first value turns a removal into an edit, which would be taken for another mistake.
	removal := s.observer().classify(sym, h.Script(&s.Target)).class == ids.RemovalIgnored
	h, r = s.shrink(t, h, r, shrinkLimit(r), func(smaller action.History, r *run.Result) bool {
		return slices.ContainsFunc(s.symptomsOf(r), sym.like) && (!removal || smaller.Script(&s.Target).Removal)
	})
	all := s.symptomsOf(r)
	shown := all[slices.IndexFunc(all, sym.like)] // another oracle may see it now
	m := s.observer().classify(shown, h.Script(&s.Target))
	reversed := false
	if m.class == ids.RemovalIgnored && s.campaign.known(m, shown.change) == nil {
		if reversed = in.ignoresEdits(t, h, shown); reversed {
			m.class = ids.EditIgnored
		}
	}
	if known := s.campaign.known(m, shown.change); known != nil {
		known.list(sym)
		if reversed {
			known.reversals++
		}
		s.explained = append(s.explained, sym)
		return
	}
	f := newFailure(m, shown.check, h)
	f.leavesOld = !reversed && !slices.ContainsFunc(all, func(other symptom) bool { return shown.like(other) && other.change != oracle.Extra })
	if m.class == ids.RecreatesChildren { // the first second shows that, and it may go on forever
		f.history.Final = time.Second
	}
	s.campaign.mistakes[m], s.explained = f, append(append(s.explained, sym), all...) // what else the smallest history shows has the same cause
	s.report(t, f, r)
	in.locator.see(shown)
	in.locator.note(f.place(), f)
	if f.verdict.Provisional && s.reopened < maxReopened {
		s.reopened++
		delete(s.campaign.mistakes, m)
	}
}

// shrinkLimit returns how many runs may shrink the history of a failing run. A run that takes many seconds gets fewer
// than the minimum.
func shrinkLimit(r *run.Result) int {
	affordable := maxShrinkSteps / len(r.Trace.Steps)
	return min(max(affordable, minShrinkRuns), maxShrinkRuns, 5*maxShrinkSteps/len(r.Trace.Steps))
}

// list adds the field of a further symptom to a known mistake.
func (f *failure) list(sym symptom) {
	if field := strings.TrimPrefix(sym.field, "spec.template."); field != "" && !slices.Contains(f.fields, field) {
		if f.fields = append(f.fields, field); f.verdict.Affects != nil {
			f.verdict.Affects(field)
		}
	}
}
