package histories

import (
	"context"
	"math/bits"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/finding/rootcause"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/story/check"
)

// A Failure is one mistake of the operator, with the smallest history that shows it.
type Failure struct {
	// ID does not depend on the history, the seed or the budget.
	ID      string
	Cause   rootcause.Cause
	History history.History
	// Evident reports that the failure does not depend on the answers of what the operator calls.
	Evident bool
	// Fields are the fields of the child that the same mistake gets wrong in other histories.
	Fields []string

	// Wrong, if set, is the difference that the finding is about, although the run may have others.
	Wrong Wrong

	// Place is set by Host.Found to the ID of the place in the code at which the runs part, if that is seen.
	Place string
	// Provisional is set by Host.Found if another history may prove what this one has left doubtful.
	Provisional bool
	// Title, Conduct and Mark, if set, are what further runs or the source code have shown about a breach of a contract.
	Title, Conduct string
	Mark           rootcause.Mark

	// first is the field that the finding of a breach names.
	first string
	// leavesOld reports that an edit reaches the child, but what it replaces stays there too.
	leavesOld bool
	// reversals counts the removals that a test has attributed to this failure to apply edits.
	reversals int
}

// The runs that shrink one failure are bounded by maxShrinkSteps, as if all were as long as the first, and their number
// is between minShrinkRuns and maxShrinkRuns. The minimum suffices to find one field in a batch.
const (
	minShrinkRuns, maxShrinkRuns = 20, 60
	maxShrinkSteps               = 30_000
)

// reportRuns stands for the runs in which the host confirms a failure, and finds out how long it lasts.
const reportRuns = 5

// maxInvestigations bounds the symptoms of one run that are shrunk.
const maxInvestigations = 4

// maxReopened bounds the provisional failures of a subject after which further symptoms of the same mistake are shrunk.
// Without that, an edit that needs an unanswered call would hide every other edit that the same child misses.
const maxReopened = 4

// Reported tells the campaign that a check fails for the subject in a scenario that it did not generate.
// It then reports that failure no more.
func (s *Subject) Reported(c *check.Result) {
	s.explained = append(s.explained, symptom{check: c.Name, cause: rootcause.FaultFreeCause(c)})
}

// An investigator finds the mistakes behind the failing histories of a subject.
type investigator struct {
	subject *Subject
	locator locator
}

// investigate attributes each symptom of a failing run to a mistake, and shrinks the history for up to left of them. If
// shrinking has had its share of the cost, the rest becomes a task.
func (in *investigator) investigate(ctx context.Context, h history.History, r *simrun.Result, left int) error {
	s := in.subject
	script := h.Script(&s.Target)
	symptoms := s.symptomsOf(r)
	places := in.newPlaces(h, script, symptoms)
	for _, sym := range symptoms {
		if place := places[sym.wrong()]; place != "" && s.campaign.known(s.classify(sym, script), sym.change) != nil {
			if err := in.reportPlace(ctx, h, r, sym, place); err != nil {
				return err
			}
			continue
		}
		if slices.ContainsFunc(s.explained, func(known symptom) bool { return known.explains(sym) }) {
			continue
		}
		m := s.classify(sym, script)
		if known := s.campaign.known(m, sym.change); known != nil {
			// That a removed field stays does not explain why an edit of it is lost.
			in.list(known, sym)
			if known != s.campaign.mistakes[mistake{class: removalIgnored, subject: m.subject, child: m.child}] {
				s.explained = append(s.explained, sym)
			}
			continue
		}
		if left == 0 {
			break
		}
		// A denial cannot wait, because it hides the failures of other histories until the host grants the permission.
		if cost := shrinkCost(h, r); sym.check != check.NoForbidden && !s.queue.affords(cost) {
			s.queue.add(task{priority: analysis, cost: cost, do: func(ctx context.Context) error { return in.investigate(ctx, h, r, left) }})
			break
		}
		left, s.queue.inBreadth = left-1, false
		if err := in.report(ctx, h, r, sym); err != nil {
			return err
		}
		if sym.check == check.NoForbidden { // the host grants the permission, and the history can then show more
			s.queueHistory(urgent, h)
		}
	}
	return nil
}

// noteWaived records the mistakes that a run would show without the waivers.
func (in *investigator) noteWaived(script *history.Script, r *simrun.Result) {
	s := in.subject
	for _, e := range r.NotCompared {
		if e.Hidden == nil {
			continue
		}
		for _, sym := range s.differencesOf(*e.Hidden) {
			s.campaign.Waived[s.classify(sym, script).id()] = true
		}
		for _, b := range s.contractor.breachesOf(*e.Hidden) {
			s.campaign.Waived[b.mistake.id()] = true
		}
	}
}

// report shrinks a history for one of its symptoms, and passes it to the host unless the mistake is known.
func (in *investigator) report(ctx context.Context, h history.History, r *simrun.Result, sym symptom) error {
	s := in.subject
	// A smaller first value turns a removal into an edit, which would be taken for another mistake.
	removal := s.classify(sym, h.Script(&s.Target)).class == removalIgnored
	h, r, err := s.shrink(ctx, h, r, shrinkLimit(r), func(smaller history.History, r *simrun.Result) bool {
		return slices.ContainsFunc(s.symptomsOf(r), sym.like) && (!removal || smaller.Script(&s.Target).Removal)
	})
	if err != nil {
		return err
	}
	all := s.symptomsOf(r)
	shown := all[slices.IndexFunc(all, sym.like)] // another oracle may see it now
	m := s.classify(shown, h.Script(&s.Target))
	reversed := false
	if m.class == removalIgnored && s.campaign.known(m, shown.change) == nil {
		if reversed, err = in.ignoresEdits(h, shown); err != nil {
			return err
		} else if reversed {
			m.class = editIgnored
		}
	}
	if known := s.campaign.known(m, shown.change); known != nil {
		in.list(known, sym)
		if reversed {
			known.reversals++
		}
		s.explained = append(s.explained, sym)
		return nil
	}
	f := &Failure{ID: m.id(), Cause: m.describe(shown.check), History: h, Evident: m.isEvident()}
	f.leavesOld = !reversed && !slices.ContainsFunc(all, func(other symptom) bool { return shown.like(other) && other.change != oracle.Extra })
	if m.class == recreatesChildren { // the first second shows that, and it may go on forever
		f.History.Final = time.Second
	}
	s.campaign.mistakes[m], s.explained = f, append(append(s.explained, sym), all...) // what else the smallest history shows has the same cause
	s.queue.pay(reportRuns * costOf(h, r))
	err = s.host.Found(f)
	in.locator.see(shown)
	in.locator.note(f.Place, f)
	if f.Provisional && s.reopened < maxReopened {
		s.reopened++
		delete(s.campaign.mistakes, m)
	}
	return err
}

// shrinkLimit returns how many runs may shrink the history of a failing run. A run that takes many seconds gets fewer
// than the minimum.
func shrinkLimit(r *simrun.Result) int {
	affordable := maxShrinkSteps / len(r.Trace.Steps)
	return min(max(affordable, minShrinkRuns), maxShrinkRuns, 5*maxShrinkSteps/len(r.Trace.Steps))
}

// shrinkCost estimates the cost of shrinking a history: a run for each action, and two for each halving of the fields.
func shrinkCost(h history.History, r *simrun.Result) int {
	return min(shrinkLimit(r), len(h.Steps)+2*bits.Len(uint(len(h.Paths())))) * costOf(h, r)
}

// list adds the field of a further symptom to a known mistake.
func (in *investigator) list(known *Failure, sym symptom) {
	if field := strings.TrimPrefix(sym.field, "spec.template."); field != "" && !slices.Contains(known.Fields, field) {
		known.Fields = append(known.Fields, field)
		in.subject.host.Repeated(known)
	}
}
