package reach

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/diff/effect"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/gocode"
	"github.com/vmreplay/vmreplay/sim/internal/search/directed"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// A search extends the most promising lead, until none is left or the budget is spent.
type search struct {
	sheet  *effect.Sheet
	budget budget
	// switches returns the operator's modes and flags.
	switches func() ([]discover.Mode, []gocode.Flag)
	// repair adds what a run has lacked to the cluster of its revision, and reports whether there was anything.
	repair func(coverage.Side, loop.CaseResult) bool

	samples []*sample
	goals   []*goal
	leads   []*lead
	planned map[planKey]bool
	// reached holds the changed blocks that a trial has executed. The sheet also counts specs, which no move can extend.
	reached  map[*coverage.ChangedBlock]bool
	reaching []effect.SharedCase
	// isCut reports that the budget has ended the search of a function without an example.
	isCut bool
}

// width is how many cases run side by side. It is fixed, so that the cases do not depend on --jobs.
const width = 2

func newSearch(sheet *effect.Sheet, b budget) *search {
	s := &search{sheet: sheet, budget: b, planned: map[planKey]bool{}, reached: map[*coverage.ChangedBlock]bool{}}
	for _, f := range sheet.Code.Functions {
		s.goals = append(s.goals, newGoal(sheet.Code, f))
	}
	return s
}

func (s *search) run(t *loop.T, samples []*sample) {
	s.samples = samples
	var wave []*trial
	for _, one := range samples {
		one.ran = [2]coverage.BlockSet{{}, {}}
		one.requests = map[requestType]bool{}
		wave = append(wave, &trial{plan: plan{sample: one}})
	}
	for ; len(wave) > 0; wave = s.nextWave(t) {
		var tasks []loop.Task
		for _, tr := range wave {
			tasks = append(tasks, func(t *loop.T) { s.execute(t, tr) })
		}
		t.All(tasks...)
		for _, tr := range wave {
			s.learn(t, tr)
		}
	}
}

// nextWave takes the best moves that have not been made.
func (s *search) nextWave(t *loop.T) (wave []*trial) {
	unanswered := s.sheet.Unanswered()
	for _, g := range s.goals {
		g.isAnswered = !slices.Contains(unanswered, g.ChangedFunction)
	}
	for len(wave) < width && !t.Stopped() {
		l := directed.NextNode(s.leads, s.rate)
		if l == nil || s.budget.isSpent(len(s.sheet.Examples) > 0) {
			s.isCut = l != nil && len(unanswered) > 0
			break
		}
		if !l.Opened {
			s.open(t, l)
			continue
		}
		c := l.Take(l.goal.experience)
		p := c.Move()
		if key, ok := p.key(); ok && !s.planned[key] {
			l.Charge(c)
			l.goal.charge()
			s.budget.cases++
			s.planned[key], wave = true, append(wave, &trial{plan: p, lead: l, feature: c.Feature})
		}
	}
	return wave
}

// missesPerCase is how many missed faults a case counts as, since it does several things and may run twice.
const missesPerCase = 3

// learn gives a trial to the sheet, and derives leads from it.
func (s *search) learn(t *loop.T, tr *trial) {
	base, head := tr.runs[coverage.Base], tr.runs[coverage.Head]
	if head == nil {
		return
	}
	if s.sheet.AddRun(coverage.Head, head.Blocks); base != nil {
		s.sheet.AddRun(coverage.Base, base.Blocks)
	}
	reaches, isFirst := s.reach(tr)
	examples := len(s.sheet.Examples)
	if base != nil && (reaches || tr.lead == nil) {
		s.sheet.Compare(t, tr.input, base, head)
	}
	if isFirst || len(s.sheet.Examples) > examples {
		s.reaching = append(s.reaching, tr.input)
	}
	if tr.lead != nil && !isFirst {
		tr.lead.goal.experience.Misses[tr.feature] += missesPerCase
		if tr.isDeadEnd() {
			return
		}
	}
	isNovel := tr.record()
	tr.recordRequests()
	for _, g := range s.goals {
		s.leads = append(s.leads, g.leadsFrom(tr, isFirst || isNovel && tr.lead != nil && tr.lead.goal == g)...)
	}
}

// reach reports whether a trial has executed a changed block, and whether it is the first trial to execute one of them.
func (s *search) reach(tr *trial) (reaches, isFirst bool) {
	for _, g := range s.goals {
		for _, b := range g.executedIn(tr) {
			reaches, isFirst, s.reached[b] = true, isFirst || !s.reached[b], true
		}
	}
	return reaches, isFirst
}
