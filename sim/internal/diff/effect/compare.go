package effect

import (
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/history/behaviour"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// A comparer is the state that Compare keeps between cases.
type comparer struct {
	// Waivers are the fields that the project ignores.
	Waivers []oracle.Waiver

	// known holds the confirmed differences by their keys, and refuted the cases in which other attempts have not shown a key.
	known   map[string][]sighting
	refuted map[string][]footprint
	drafts  map[*Example]draft
	// requests holds the types of requests in the compared runs of each side.
	requests [2]behaviour.Requests
	// spent counts the runs that examinations have made.
	spent       int
	isExamining bool
}

// A sighting is a difference, and the example that accounts for it.
type sighting struct {
	*behaviour.RevisionDifference
	example *Example
}

// Examinations begin until they have made usualRuns runs, and for a function without an example until maxRuns. A difference is
// taken for chance after maxRefutations cases with the same changed lines.
const (
	usualRuns      = 32
	maxRuns        = 300
	maxRefutations = 2
)

// Compare compares the first attempt of a case on both revisions, and adds an example for each new difference that further attempts
// confirm. It makes the runs for which the caller passes nil, and returns both. It compares nothing unless both revisions have a
// run in which all faults took effect.
func (s *Sheet) Compare(t *loop.T, c SharedCase, base, head *behaviour.Observation) (_, _ *behaviour.Observation) {
	if s.known == nil {
		s.known, s.refuted, s.drafts = map[string][]sighting{}, map[string][]footprint{}, map[*Example]draft{}
		s.requests = [2]behaviour.Requests{{}, {}}
	}
	runs := s.firstAttempt(t, c, behaviour.SeededPair{base, head})
	if base, head = runs[coverage.Base], runs[coverage.Head]; !isComparable(runs) {
		return base, head
	}
	s.AddMissing(state.MissingCapabilities(base.Trace))
	s.AddMissing(state.MissingCapabilities(head.Trace))
	s.requests[coverage.Base].Add(base)
	s.requests[coverage.Head].Add(head)
	e := &examination{sheet: s, t: t}
	e.original = e.trialOf(c, runs)
	if len(e.original.delta) > 0 { // one case at a time, because its example often accounts for the next
		t.Await(func() bool { return !s.isExamining })
		s.isExamining = true
		e.examine()
		s.isExamining = false
	}
	if !e.isUndecided {
		s.addPair(base, head, !slices.ContainsFunc(e.original.delta, func(d *behaviour.RevisionDifference) bool { return !d.Incidental && len(s.known[d.Key]) > 0 }))
	}
	return base, head
}

func (s *Sheet) firstAttempt(t *loop.T, c SharedCase, runs behaviour.SeededPair) behaviour.SeededPair {
	for side, r := range runs {
		if recorder, can := c.(RecordingCase); can && r.Comparable() && r.LacksBodies() {
			recorder.RecordBodies()
			runs[side] = nil
		}
	}
	if !slices.ContainsFunc(runs[:], func(r *behaviour.Observation) bool { return r != nil && !r.Comparable() }) {
		t.All(missingRuns(c, 0, &runs)...)
	}
	addRun := s.AddRun
	if c.Input().Source == Spec {
		addRun = s.AddSpecRun
	}
	for _, side := range coverage.Sides {
		if runs[side] != nil {
			addRun(side, runs[side].Blocks)
		}
	}
	return runs
}

// missingRuns returns the tasks that complete an attempt.
func missingRuns(c SharedCase, attempt int, runs *behaviour.SeededPair) (tasks []loop.Task) {
	for _, side := range coverage.Sides {
		if runs[side] == nil {
			tasks = append(tasks, func(t *loop.T) { runs[side] = c.Run(t, side, uint64(attempt)) })
		}
	}
	return tasks
}

func isComparable(runs behaviour.SeededPair) bool {
	return runs[coverage.Base].Comparable() && runs[coverage.Head].Comparable()
}

// accountsFor reports whether some example explains a difference in a case. An example does not if the case runs none of its
// functions, or if the case has other values and runs a function that has no example.
func (s *Sheet) accountsFor(d *behaviour.RevisionDifference, in footprint) bool {
	return slices.ContainsFunc(s.known[d.Key], func(k sighting) bool {
		return !s.runsUnanswered(in) || d.HasValuesOf(k.RevisionDifference) && slices.ContainsFunc(s.suspects(k.example), in.has) || k.example.footprint.covers(in)
	})
}

func (s *Sheet) isChance(d *behaviour.RevisionDifference, in footprint) bool {
	return len(slices.DeleteFunc(slices.Clone(s.refuted[d.Key]), func(other footprint) bool { return !other.covers(in) })) >= maxRefutations
}

func (s *Sheet) runsUnanswered(in footprint) bool { return slices.ContainsFunc(s.Unanswered(), in.has) }

func (p footprint) has(f *coverage.ChangedFunction) bool { return len(p[f]) > 0 }

func (p footprint) covers(other footprint) bool {
	for f, blocks := range other {
		if slices.ContainsFunc(blocks, func(b *coverage.ChangedBlock) bool { return !slices.Contains(p[f], b) }) {
			return false
		}
	}
	return true
}

// noteUnexamined tells the user of a case whose differences are neither confirmed nor refuted.
func (s *Sheet) noteUnexamined(c SharedCase, why string) {
	const text, maxDetails = "some differences were not examined", 3
	i := slices.IndexFunc(s.Gaps, func(g Gap) bool { return g.Text == text && g.Next == why })
	if i < 0 {
		i, s.Gaps = len(s.Gaps), append(s.Gaps, Gap{Text: text, Next: why})
	}
	if gap, detail := &s.Gaps[i], fmt.Sprintf("for example: %.200s", c.Input().Text); len(gap.Details) < maxDetails && !slices.Contains(gap.Details, detail) {
		gap.Details = append(gap.Details, detail)
	}
}

// permissions describes the types of requests that only one revision has sent in the compared cases.
func (s *Sheet) permissions() (lines []string) {
	for _, side := range []coverage.Side{coverage.Head, coverage.Base} {
		var names []string
		for _, r := range s.requests[side].Without(s.requests[1-side]) {
			names = append(names, r.String())
		}
		if len(names) > 0 {
			lines = append(lines, [2]string{"in the compared cases, only the base has to ", "the operator now needs permission to "}[side]+strings.Join(names, ", "))
		}
	}
	return lines
}
