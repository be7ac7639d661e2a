package directed

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/operator/logmatch"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// An Injectable is a scenario into which the search may inject faults.
type Injectable struct {
	// Action is the same for scenarios that end with the same type of action. Trigger describes all actions.
	Action  string
	Trigger []string
	// Limits holds the Windows and the Longest of the faults.
	Limits faults.Options
	Searchable
	// WithRestart is the same scenario with the check that a restart changes nothing. It is nil if the scenario has
	// that check, or cannot have it.
	WithRestart Searchable
	// IsFallback reports that the scenario was not written for searches, so a fault may break a check without any bug. It gets
	// faults only if it comes nearer than the other starts do without faults.
	IsFallback bool

	player *faults.Player
	// restarted is the opened WithRestart, and restarts counts its schedules.
	restarted *Injectable
	restarts  int
}

// A Searchable is a written or a generated scenario, as far as the search needs to know it.
type Searchable interface {
	// Open prepares the scenario for faults. The player is nil if the scenario cannot be searched.
	Open(*loop.T) (*faults.Player, error)
	// Confirm makes a finding of a failing schedule, and reports whether it did.
	Confirm(*loop.T, *faults.GuidedFailure) (bool, error)
	// Keep saves the scenario with a schedule in the user's cache, and returns the ID of the saved file, or "".
	Keep(fault.Schedule) string
}

// A LogSearch runs schedules, the most promising first, until one shows the reported bug.
type LogSearch struct {
	Goal *Goal
	// Scouts is how many histories run before the first schedule.
	Scouts int
	// CanSelect reports whether --kind would add a sample of a kind to the search. It is nil for written scenarios.
	CanSelect func(kind string) bool

	kinds kindCensus

	// historiesLeft reports that the histories of Run are not exhausted.
	historiesLeft bool

	nodes []*node
	// known counts the nodes of each signature.
	known      map[string]int
	experience Experience
	// reachedFrom holds the highest value of the runs of each start, and reachedFromAny the highest of those.
	reachedFrom    map[*Injectable]float64
	reachedFromAny float64
	// unrelated counts, by cause, the failures that turned out not to need the reported lines.
	unrelated map[string]int
	confirmed map[string]bool

	// starts counts the starts that were opened.
	starts int

	histories, schedules int
	nearest              attempt
	// seeming holds the runs that wait for their restart.
	seeming []seemingRecovery
	// suspects name the scenarios that fail with the report's lines, although a passing run has those too.
	suspects []string
	// passedAndFailed is the most followed lines that a failing run has passed.
	passedAndFailed int
	// symptomEvaluated reports that some run had all that the symptom reads, and symptomGap says what another lacked.
	symptomEvaluated bool
	symptomGap       string
	// ordinary reports that a run without faults shows everything that the report does, and passes.
	ordinary bool
	// found is the progress of the first failing run. incidental are the indexes of the followed lines that its failure does not need.
	found      *Nearness
	incidental []int
}

// An attempt is one run of the search.
type attempt struct {
	start    *Injectable
	schedule fault.Schedule
	progress *Nearness
	failed   bool
	// trace is nil for a run without faults.
	trace *engine.Trace
	// survivesRestart reports that a restart at the end of the run changes nothing. judgedIn is the copy of start in
	// which that was tried, or nil.
	survivesRestart bool
	judgedIn        *Injectable
}

// beats reports whether a is nearer to the goal than b, or as near and simpler.
func (a *attempt) beats(b *attempt) bool {
	switch {
	case b.progress == nil:
		return true
	case a.progress.value() != b.progress.value():
		return a.progress.value() > b.progress.value()
	case a.failed != b.failed:
		return b.failed
	}
	return len(a.schedule)+len(a.start.Trigger) < len(b.schedule)+len(b.start.Trigger)
}

const (
	// headStart is how many schedules run before the second history, if schedules come first.
	headStart = 12
	// maxAlike bounds the nodes of one start that have the same progress.
	maxAlike = 3
	// maxDepth bounds how often faults are added to a run.
	maxDepth = 3
	// maxUnrelated is how often a cause is shrunk to see whether the reported lines belong to it.
	maxUnrelated = 3
)

// NewLogSearch returns a search without starts.
func NewLogSearch(g *Goal) *LogSearch {
	return &LogSearch{
		Goal: g, known: map[string]int{}, experience: NewExperience(), reachedFrom: map[*Injectable]float64{},
		unrelated: map[string]int{}, confirmed: map[string]bool{}, kinds: newKindCensus(),
	}
}

// Done reports whether the bug has been reproduced, and no other is asked for.
func (s *LogSearch) Done() bool { return s.found != nil && !s.Goal.All }

// Runs returns the number of histories and schedules that have run.
func (s *LogSearch) Runs() int { return s.histories + s.schedules }

// Accept takes note of a failing run that the goal wants, and that becomes a finding.
func (s *LogSearch) Accept(r *run.Result) {
	if s.found == nil {
		s.found = s.Goal.Measure(r)
	}
}

// Observe takes note of a start's run without faults. The start is searched if its run is unlike the earlier ones.
// nearer reports that it passes more followed lines than any run before it, but not all.
func (s *LogSearch) Observe(start *Injectable, r *run.Result) (nearer bool) {
	s.histories++
	s.kinds.addStart(r)
	if s.announce("histories"); r.Status != run.Judged {
		return false
	}
	p := s.Goal.Measure(r)
	s.noteSymptom(r)
	nearer = s.nearest.progress != nil && p.passed > s.nearest.progress.passed && p.passed < len(s.Goal.followed)
	s.offer(attempt{start: start, progress: p, failed: r.Red(), survivesRestart: survivesRestart(r)}, p, true)
	isAsNear := func(n *node) bool { return !n.start.IsFallback && n.root.value() >= p.value() }
	if start.IsFallback && slices.ContainsFunc(s.nodes, isAsNear) {
		return nearer
	}
	n := &node{start: start, progress: p, root: p}
	n.Runs = runsToOpen
	var from faults.Window
	if windows := start.Limits.Windows; len(windows) > 0 {
		from = windows[0]
	}
	n.estimate = s.Goal.estimateOf(n, r, from.From)
	if key := fmt.Sprint(start.Action, p.signature(), n.estimate, writesOf(r, from)); s.known[key] == 0 {
		s.known[key], s.nodes = 1, append(s.nodes, n)
	}
	return nearer
}

// Skip counts the run of a history that says nothing about the report.
func (s *LogSearch) Skip() {
	s.histories++
	s.announce("histories")
}

// LinesAreOrdinary reports whether a run without faults shows all that the report does, and passes.
func (s *LogSearch) LinesAreOrdinary() bool { return s.ordinary }

// NoteSuspect names a scenario in the result, which fails as it is written and logs the report's ordinary lines.
func (s *LogSearch) NoteSuspect(name string) { s.suspects = append(s.suspects, name) }

// BlockingFields returns the fields, such as spec.tls, that keep the nearest run from its first missing followed line.
func (s *LogSearch) BlockingFields() []string { return coverage.BlockingFields(s.blocker()) }

// blocker returns the condition that keeps the nearest run from its first missing followed line, or nil.
func (s *LogSearch) blocker() *coverage.Blocker {
	p := s.nearest.progress
	if p == nil || p.firstMissing() < 0 {
		return nil
	}
	return s.Goal.followed[p.firstMissing()].blocker(p.blocks)
}

// writesOf returns the distinct verbs and kinds with which controllers change objects from some time on.
func writesOf(r *run.Result, w faults.Window) (all []string) {
	for i := range r.Trace.Steps {
		if step := &r.Trace.Steps[i]; step.At >= w.From && len(step.Changes) > 0 && step.Point.Process != engine.User {
			all = append(all, step.Point.Verb+" "+step.Point.Kind)
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

func (s *LogSearch) note(a attempt) {
	if a.beats(&s.nearest) {
		s.nearest = a
	}
	if a.failed {
		s.passedAndFailed = max(s.passedAndFailed, a.progress.passed)
	} else if a.progress.Complete() && len(a.schedule) == 0 && s.Goal.Symptom == "" {
		s.ordinary = true
	}
	s.reachedFrom[a.start] = max(s.reachedFrom[a.start], a.progress.value())
	s.reachedFromAny = max(s.reachedFromAny, a.progress.value())
}

func (s *LogSearch) noteSymptom(r *run.Result) {
	for _, c := range r.Checks {
		if c.Name == symptomCheck && c.Vacuous {
			s.symptomGap = cmp.Or(s.symptomGap, c.Message)
		} else if c.Name == symptomCheck {
			s.symptomEvaluated = true
		}
	}
}

func (s *LogSearch) announce(phase string) {
	s.Goal.OnProgress(faults.SearchProgress{Phase: phase, Done: s.Runs(), Total: max(s.Runs(), s.Goal.Budget)})
}

// Run searches until the bug is reproduced, the budget is used, or the loop stops. moreHistories may be nil. It returns
// when some histories have been passed to Observe, or returns false if none is left.
func (s *LogSearch) Run(t *loop.T, moreHistories func(*loop.T) bool) error {
	s.historiesLeft = moreHistories != nil
	for !t.Stopped() && !s.Done() && s.Runs() < s.Goal.Budget {
		var err error
		switch n := s.next(); {
		case len(s.seeming) > 0:
			err = s.tryRestarts(t)
		case s.historiesLeft && (n == nil || s.historiesAreDue()):
			s.historiesLeft = moreHistories(t)
		case n == nil:
			return nil
		case !n.Opened:
			err = s.open(t, n)
		default:
			err = s.extend(t, n)
		}
		if err != nil {
			return err
		}
	}
	return s.tryRestarts(t)
}

// historiesAreDue divides the runs: two thirds go to schedules if the report has an error of a request, or
// if some run has executed the code of all its lines, or of the first that is missing. Otherwise they go to histories.
func (s *LogSearch) historiesAreDue() bool {
	if s.histories < s.Scouts {
		return true
	}
	failedRequest := func(l *line) bool { return l.APIError() != "" && l.APIError() != logmatch.Forbidden }
	if p := s.nearest.progress; slices.ContainsFunc(s.Goal.followed, failedRequest) || p != nil && (p.passed == len(s.Goal.followed) || p.nearness == 1) {
		return s.schedules >= headStart+2*s.histories
	}
	return s.histories <= 2*s.schedules
}

// open repeats a node's run with call stacks, and rates the faults that can be added to it.
func (s *LogSearch) open(t *loop.T, n *node) (err error) {
	n.Opened = true
	if n.Depth == 0 {
		s.starts++
		if n.start.player, err = n.start.Open(t); n.start.player == nil || s.Done() {
			return err
		}
	}
	r, cause := s.probe(n.start, n.schedule, true)
	if r.Status != run.Judged {
		return nil
	}
	s.Goal.rate(n, r, n.start.player.Next(r, n.schedule, n.start.Limits))
	if n.Depth == 0 && cause != "" && s.Goal.Wants(r) {
		t.Analyse(func() { err = s.examine(t, n, nil, cause) })
		return err
	}
	return nil
}

func (s *LogSearch) probe(start *Injectable, schedule fault.Schedule, detailed bool) (r *run.Result, cause string) {
	s.schedules++
	s.announce("faults")
	r, cause = start.player.Probe(schedule, detailed)
	s.kinds.addRun(r)
	return r, cause
}

// extend runs a node's schedule with its best candidate. A run that comes nearer becomes a node.
func (s *LogSearch) extend(t *loop.T, n *node) (err error) {
	c := n.Take(s.experience)
	n.Charge(c)
	schedule := slices.Concat(n.schedule, c.Move)
	r, cause := s.probe(n.start, schedule, false)
	if r.Status != run.Judged {
		return nil
	}
	p := s.Goal.Measure(r)
	s.noteSymptom(r)
	a := attempt{start: n.start, schedule: schedule, trace: r.Trace, progress: p, failed: cause != "", survivesRestart: survivesRestart(r)}
	s.offer(a, n.root, !n.progress.Complete())
	if p.value() > n.progress.value() {
		s.experience.Gains[c.Feature] = s.experience.Gains[c.Feature] || p.passed > n.progress.passed || p.similarity > n.progress.similarity
		if key := fmt.Sprintf("%p %s", n.start, p.signature()); s.known[key] < maxAlike && n.Depth < maxDepth && cause == "" {
			child := &node{start: n.start, schedule: schedule, progress: p, root: n.root}
			child.Depth, child.Runs = n.Depth+1, len(c.Move)
			child.estimate = s.Goal.estimateOf(child, r, 0) + pointsForFunction // its run has no call stacks
			s.known[key], s.nodes = s.known[key]+1, append(s.nodes, child)
		}
	} else {
		s.experience.Misses[c.Feature]++
	}
	if s.isUnexamined(cause) && s.Goal.Wants(r) {
		t.Analyse(func() { err = s.examine(t, n, schedule, cause) })
	}
	return err
}

// rememberFailures returns a function like Player.Probe that runs each failing schedule only once.
func rememberFailures(p *faults.Player) func(fault.Schedule) (*run.Result, string) {
	type failure struct {
		run   *run.Result
		cause string
	}
	known := map[string]failure{}
	return func(schedule fault.Schedule) (*run.Result, string) {
		id := faults.Identify(schedule)
		if f, is := known[id]; is {
			return f.run, f.cause
		}
		r, cause := p.Probe(schedule, false)
		if cause != "" {
			known[id] = failure{r, cause}
		}
		return r, cause
	}
}

// isUnexamined reports whether a run fails for a cause that may still turn out to be the reported bug.
func (s *LogSearch) isUnexamined(cause string) bool {
	return cause != "" && !s.confirmed[cause] && s.unrelated[cause] < maxUnrelated
}

// examine makes a finding of a failing schedule that shows the report, unless the smallest schedule for its
// failure comes no nearer than the run without faults: one fault then logs the lines, and another fails.
func (s *LogSearch) examine(t *loop.T, n *node, schedule fault.Schedule, cause string) error {
	probe := rememberFailures(n.start.player)
	shrink := func(keeps func(r *run.Result, cause string) bool) (fault.Schedule, *run.Result) {
		smallest := faults.Shrink(schedule, func(smaller fault.Schedule) bool {
			if t.Stopped() {
				return false
			}
			r, its := probe(smaller)
			return its != "" && keeps(r, its)
		})
		r, _ := probe(smallest)
		return smallest, r
	}
	smallest, r := shrink(func(_ *run.Result, its string) bool { return its == cause })
	var incidental []int
	if alone := s.Goal.Measure(r); !s.Goal.Wants(r) {
		if alone.passed <= n.root.passed && n.root.passed < len(s.Goal.followed) {
			s.unrelated[cause]++
			return nil
		}
		for i, sighted := range alone.sightings {
			if sighted.text == "" {
				incidental = append(incidental, i)
			}
		}
		smallest = schedule
	}
	schedule = smallest // a fault may only change how the failure looks
	smallest, r = shrink(func(r *run.Result, _ string) bool { return s.Goal.Wants(r) })
	first := s.found == nil
	confirmed, err := n.start.Confirm(t, &faults.GuidedFailure{Schedule: smallest, Keeps: s.Goal.Wants})
	if s.confirmed[cause] = confirmed; !confirmed {
		s.unrelated[cause]++
	} else if s.Accept(r); first {
		s.incidental = incidental
	}
	return err
}
